//! Checks the diagram and the steps that stateright's web UI shows for each algorithm.

use stateright::{Model, Path};
use std::collections::BTreeSet;
use synod::random::Random;
use synod::system::{AnySystem, Mark};
use synod_models::{Explorable, algorithms, showcase, view};

/// The width that the UI has for a diagram on a screen of 1440 pixels.
const WIDTH: f64 = 800.0;
/// The number of walks per algorithm, and of steps per walk.
const WALKS: u64 = 3;
const STEPS: usize = 40;

/// Returns the indices of the steps of a random walk.
fn walk(system: &AnySystem, seed: u64) -> Vec<usize> {
    let mut random = Random::new(seed);
    let mut indices = Vec::new();
    system.walk(STEPS, &mut |enabled| {
        indices.push(random.below(enabled));
        indices[indices.len() - 1]
    });
    indices
}

/// Follows a walk, and calls `visit` with the steps that each state enables.
fn follow<M>(model: &M, indices: &[usize], mut visit: impl FnMut(&[M::Action])) -> Path<M::State, M::Action>
where
    M: Model<State: Clone + PartialEq, Action: Clone + PartialEq>,
{
    let first = model.init_states().remove(0);
    let mut state = first.clone();
    let mut taken = Vec::new();
    for index in indices {
        let mut enabled = Vec::new();
        model.actions(&state, &mut enabled);
        visit(&enabled);
        taken.push(enabled[*index].clone());
        state = model.next_state(&state, enabled[*index].clone()).unwrap();
    }
    Path::from_actions(model, first, &taken).unwrap()
}

fn number(element: &str, attribute: &str) -> f64 {
    let (_, rest) = element.split_once(&format!(" {attribute}=\"")).unwrap();
    rest.split_once('"').unwrap().0.parse().unwrap()
}

/// Returns the visible lines of text of an SVG element, after checking that all are within the width.
fn lines(svg: &str) -> Vec<String> {
    assert_eq!(number(svg, "width"), WIDTH);
    let line = |element: &str| {
        let left = number(element, "x");
        assert!(0.0 <= left && left + number(element, "textLength") <= WIDTH, "{element}");
        let text = element.split(['>', '<']).nth(1).unwrap();
        let entities = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'"), ("&amp;", "&")];
        entities.iter().fold(text.to_string(), |text, (entity, letter)| text.replace(entity, letter))
    };
    svg.split("<text").skip(1).map(line).collect()
}

fn without_spaces(text: &str) -> String {
    text.split_whitespace().collect()
}

#[test]
fn every_diagram_fits_the_screen_and_labels_each_arrival() {
    let mut arrivals = 0;
    for algorithm in algorithms() {
        let case = showcase::of(&algorithm).unwrap();
        let system = &case.system;
        let ui = showcase::model(case, algorithm.name);
        for seed in 0..WALKS {
            let place = format!("{}/{} with seed {seed}", algorithm.name, case.name);
            let indices = walk(system, seed);
            let html = ui.as_svg(follow(&ui, &indices, |_| ())).unwrap();
            let [heads, steps] = Vec::from_iter(html.split("<svg").skip(1).map(lines)).try_into().unwrap();
            for process in 0..system.process_count() {
                assert!(heads.contains(&format!("p{process}")), "{place} lacks p{process}: {heads:?}");
            }
            let shown = without_spaces(&steps.concat());
            let trace = system.trace(&follow(system, &indices, |_| ()).into_actions());
            for mark in trace.steps.iter().flat_map(|step| &step.marks) {
                let Mark::Arrival { message, .. } = mark else { continue };
                let label = view::short_label(system, message);
                assert!(shown.contains(&without_spaces(&label)), "{place} lacks {label}: {steps:#?}");
                arrivals += 1;
            }
        }
    }
    assert!(arrivals > 0);
}

#[test]
fn short_labels_never_make_two_steps_look_the_same() {
    let mut shortened = 0;
    for algorithm in algorithms() {
        let case = showcase::of(&algorithm).unwrap();
        let system = &case.system;
        let ui = showcase::model(case, algorithm.name);
        let indices = walk(system, 0);
        let mut full = Vec::new();
        follow(system, &indices, |steps| {
            full.push(BTreeSet::from_iter(steps.iter().map(|it| system.format_action(it))))
        });
        let mut short = Vec::new();
        follow(&ui, &indices, |steps| short.push(BTreeSet::from_iter(steps.iter().map(|it| ui.format_action(it)))));
        for (short, full) in short.iter().zip(&full) {
            assert!(short.len() >= full.len(), "{} shows {short:#?} for {full:#?}", algorithm.name);
            shortened += short.difference(full).count();
        }
    }
    assert!(shortened > 0);
}
