//! Tests the layout for stateright's web UI.

use super::super::geometry::{Point, Rect};
use super::super::lanes::{WIDTH, heads, steps};
use super::super::layout::{Fate, Layout, Style};
use super::super::{default_label, panel};
use super::{ends, row_of, sample, sentences, things, traces, xml};
use crate::system::Mark;

fn fates(layout: &Layout) -> Vec<(usize, usize, Fate)> {
    layout.arrows.iter().map(|arrow| (arrow.from, arrow.to, arrow.fate)).collect()
}

#[test]
fn everything_is_within_the_fixed_width_and_nothing_overlaps() {
    for trace in traces() {
        let roles = vec![vec!["a role with a very long name ".repeat(9), "→ leader".to_string()]; trace.processes];
        for layout in [heads(&trace, &roles), steps(&trace, &str::to_string)] {
            assert_eq!(layout.width, WIDTH, "{trace}");
            let picture = Rect { left: 0.0, top: 0.0, width: layout.width, height: layout.height };
            let things = things(&layout);
            for (index, (area, name)) in things.iter().enumerate() {
                let corners = [Point { x: area.left, y: area.top }, Point { x: area.right(), y: area.bottom() }];
                assert!(corners.into_iter().all(|corner| picture.contains(corner)), "{name}\n{trace}");
                assert!(things[..index].iter().all(|(other, _)| !area.overlaps(other)), "{name}\n{trace}");
            }
            assert!(layout.arrows.iter().flat_map(|arrow| &arrow.way).all(|point| picture.contains(*point)));
        }
    }
}

#[test]
fn the_names_of_many_processes_do_not_overlap() {
    let layout = heads(&sample::Run::new(64).end(), &vec![vec!["participant".to_string()]; 64]);
    assert_eq!(layout.labels.len(), 64);
    assert!(layout.labels.windows(2).all(|pair| pair[0].area.right() < pair[1].area.left));
    assert!(layout.labels[63].area.right() <= layout.width);
}

#[test]
fn an_arrow_leads_from_the_sending_step_to_the_label_of_its_message() {
    for trace in traces() {
        let layout = steps(&trace, &|text| format!("#{}", text.len()));
        let mut arrows = layout.arrows.iter().filter(|arrow| matches!(arrow.fate, Fate::Delivered | Fate::Lie));
        for step in &trace.steps {
            let Some(Mark::Arrival { from, sent_in, message }) = step.marks.first() else { continue };
            let (start, end) = ends(arrows.next().expect("an arrow for each arrival"));
            assert_eq!([start.x, end.x], [*from, step.process.unwrap()].map(|process| layout.columns[process].x));
            assert_eq!(row_of(&layout, start.y), sent_in.unwrap_or(step.number), "{trace}");
            assert_eq!(row_of(&layout, end.y), step.number, "{trace}");
            let label = layout.labels.iter().find(|label| label.area.contains(Point { y: end.y + 10.0, ..end }));
            assert_eq!(label.expect("a label at the arrowhead").lines, [format!("#{}", message.len())]);
        }
        assert!(arrows.next().is_none());
    }
}

#[test]
fn a_message_is_drawn_as_undelivered_until_its_first_arrival() {
    let mut run = sample::Run::new(3);
    run.starts(2, &[(0, "Hello")]);
    run.request(0, "Broadcast(7)", &[], &[(1, "Data(7)"), (2, "Data(7)")]);
    run.duplicate(2, 0, "Hello", &[]);
    run.duplicate(0, 1, "Data(7)", &[]);
    let layout = steps(&run.end(), &default_label);
    assert_eq!(fates(&layout), [(0, 2, Fate::InFlight), (2, 0, Fate::Delivered), (0, 1, Fate::Delivered)]);
    assert_eq!(sentences(&layout, Style::Undelivered), ["Data(7)"]);
}

#[test]
fn an_empty_label_hides_an_indication_but_no_message_or_request() {
    let mut run = sample::Run::new(2);
    run.request(0, "Broadcast(7)", &["Deliver(7)"], &[(1, "Data(7)")]);
    run.deliver(0, 1, "Data(7)", &[], &[]);
    let layout = steps(&run.end(), &|_| String::new());
    assert_eq!(sentences(&layout, Style::Request), ["Broadcast(7)"]);
    assert_eq!(sentences(&layout, Style::Message), ["Data(7)"]);
    assert!(sentences(&layout, Style::Indication).is_empty());
}

#[test]
fn a_choice_shows_its_key_and_the_label_of_its_value() {
    let mut run = sample::Run::new(1);
    run.choose(0, "below: peer", "Listener { id: p0, message: \"a long text of the user\" }");
    assert_eq!(sentences(&steps(&run.end(), &default_label), Style::Choice), ["below: peer: Listener"]);
}

#[test]
fn the_panel_is_well_formed_and_keeps_users_text_as_text() {
    let markup = "<img src=\"x\"> & </svg>";
    let verdicts = format!("always {markup}: VIOLATED here\n");
    for trace in traces() {
        let roles = vec![vec![markup.to_string()]; trace.processes];
        let html = panel(&trace, &roles, &|text| format!("{markup}{text}"), &verdicts);
        xml::check(&html).unwrap_or_else(|error| panic!("{error}\n{html}"));
        assert!(!html.contains("<img"), "{html}");
    }
}

#[test]
fn the_full_text_of_a_shortened_message_is_its_tooltip() {
    let message = "Append { entries: [\"<b>\", \"a second entry\"] }";
    let mut run = sample::Run::new(2);
    run.starts(0, &[(1, message)]);
    run.deliver(0, 1, message, &[], &[]);
    let trace = run.end();
    let layout = steps(&trace, &default_label);
    assert_eq!(sentences(&layout, Style::Message), ["Append"]);
    assert_eq!(layout.tooltips, [(layout.labels[1].area, format!("p0 → p1  {message}"))]);
    assert!(!panel(&trace, &[], &default_label, "").contains("<b>"));
}
