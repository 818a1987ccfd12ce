//! Tests that errors in actors, mappings and constants are detected and reported.

use super::value::*;
use super::*;
use stateright::actor::Id;
use std::collections::BTreeSet;
use synod::broadcast::Broadcast;
use synod::broadcast::best_effort::BestEffort;
use synod::system::{Limit, Network, Observation, Script};

/// For each process, the senders whose message it has delivered.
type Delivered = Vec<BTreeSet<Id>>;
type Seen<'a> = View<'a, BestEffort<()>, Delivered>;

/// Three processes, each configured for a cluster of `processes`. The first broadcasts "a"; none crashes.
fn system(processes: usize) -> System<BestEffort<()>, Delivered> {
    System::new(vec![BestEffort::new(processes); 3])
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .script(0, Script::at_any_time([Broadcast(())]))
        .observing(vec![BTreeSet::new(); 3], |delivered: &mut Delivered, seen| {
            if let Observation::Indication { process, indication } = seen {
                delivered[usize::from(*process)].insert(indication.sender);
            }
        })
}

fn state(view: Seen<'_>) -> SpecState {
    let delivery = |sender: &Id| tuple([process(*sender), string("a")]);
    let ends =
        |sent: &synod::system::EnvelopeOf<BestEffort<()>>| [("from", process(sent.from)), ("to", process(sent.to))];
    let message = |sent| {
        let [from, to] = ends(sent);
        record([from, to, ("payload", string("a"))])
    };
    variables([
        ("msgs", set(view.messages.iter().map(message))),
        ("delivered", by_process(view.history.iter().map(|senders| set(senders.iter().map(delivery))))),
        ("asked", by_process(view.processes.iter().map(|(_, process)| number(process.asked)))),
        ("crashed", set([])),
    ])
}

/// The same, but one variable has a wrong value where `is_wrong` says so.
fn state_with(
    variable: &'static str,
    wrong: Value,
    is_wrong: impl Fn(Seen<'_>) -> bool + Send + Sync + 'static,
) -> Conformance {
    held(system(3), move |view| {
        let mut mapped = state(view);
        if is_wrong(view) {
            mapped.insert(variable.to_string(), wrong.clone());
        }
        mapped
    })
}

fn held(
    system: System<BestEffort<()>, Delivered>,
    map: impl Fn(Seen<'_>) -> SpecState + Send + Sync + 'static,
) -> Conformance {
    Conformance::new("BestEffort", "MCBestEffortDelivers", system, map)
}

fn is_asked(view: Seen<'_>) -> bool {
    view.processes.get(Id::from(0)).asked > 0
}

fn have_all_delivered(view: Seen<'_>) -> bool {
    view.history.iter().all(|senders| !senders.is_empty())
}

#[test]
fn allowed_states_and_steps_are_counted() {
    let report = held(system(3), state).explore();
    report.is_not_refused();
    // Before the broadcast, and afterwards: none of the two others has delivered it, either, or both.
    assert_eq!((report.states, report.mapped, report.pairs), (1 + 4, 1 + 4, 1 + 4));
    // What is delivered may be delivered again: 0, 1, 1 and 2 messages.
    assert_eq!((report.transitions, report.unchanged), (1 + 4 + 4, 4));
    let expected = [("NextBroadcast", 1), ("NextDeliver", 4), ("NextCrash", 0), ("NextBroadcastAndCrash", 0)];
    assert_eq!(report.actions, expected.map(|(action, steps)| (action.to_string(), steps)));
}

#[test]
#[should_panic = "never taken: [\"NextBroadcastAndCrash\", \"NextCrash\"]"]
fn an_action_that_is_never_taken_is_an_error() {
    Report::conform(&[held(system(3), state).explore()]);
}

#[test]
fn a_first_state_that_init_does_not_allow_is_refused() {
    let report = state_with("crashed", set([number(2)]), |_| true).explore();
    assert_eq!(report.refusal.as_ref().map(|refusal| refusal.kind), Some("start"));
    assert!(report.to_string().contains("crashed = {2}"), "{report}");
}

#[test]
fn a_refused_step_is_explained() {
    let report = state_with("msgs", set([string("what is this")]), is_asked).explore();
    assert!(report.is_refused("request", "Broadcast"), "{report}");
    let text = report.to_string();
    let expected =
        ["step 1: ", "msgs gains \"what is this\"", "asked[0]: 0 becomes 1", "not Broadcast(p = 0), of which "];
    for part in expected {
        assert!(text.contains(part), "\"{part}\" is missing in:\n{text}");
    }
    assert!(!text.contains("crashed"), "what does not change is not shown:\n{text}");
}

#[test]
fn a_refused_step_is_shown_with_a_shortest_run() {
    let report = state_with("crashed", set([number(1)]), have_all_delivered).explore();
    let refusal = report.refusal.as_ref().expect("it is refused");
    assert!(refusal.step.starts_with("step 3: "), "{report}");
}

#[test]
#[should_panic = "has the variables"]
fn a_variable_that_the_spec_does_not_have_is_an_error() {
    state_with("crashes", number(0), |_| true).explore();
}

#[test]
#[should_panic = "expected a function, got 1"]
fn a_constant_of_a_wrong_type_is_an_error() {
    held(system(3), state).constant("Script", number(1)).explore();
}

#[test]
#[should_panic = "which does not exist"]
fn a_handler_that_fails_is_an_error() {
    held(system(4), state).explore();
}

#[test]
#[should_panic = "has no constant MaxCrash"]
fn a_constant_that_the_spec_does_not_have_is_an_error() {
    let _ = held(system(3), state).constant("MaxCrash", number(1));
}

#[test]
fn intermediate_states_are_checked() {
    let plain = held(system(3), state).explore();
    let halting = held(system(3), state).between(|step| vec![step.before().clone(), step.after().clone()]).explore();
    assert_eq!((plain.mapped, plain.pairs, plain.unchanged), (halting.mapped, halting.pairs, halting.unchanged));
    let astray = held(system(3), state).between(|step| {
        let mut between = step.after().clone();
        between.insert("crashed".to_string(), set([number(1)]));
        vec![between]
    });
    assert!(astray.explore().is_refused("request", "Broadcast"));
}

#[test]
#[should_panic = "must not span more than 3 states"]
fn more_than_three_intermediate_states_are_an_error() {
    held(system(3), state).between(|step| vec![step.before().clone(); 4]).explore();
}

#[test]
fn a_random_walk_is_repeated_by_its_seed() {
    // Half of the walks: those on which the last process delivers first.
    let wrong =
        state_with("crashed", set([number(1)]), |view| view.history[1].is_empty() && !view.history[2].is_empty());
    let report = wrong.sample(Walks { seed: 7, count: 64, steps: 3 });
    let refusal = report.refusal.expect("one of the walks is wrong");
    let seed = refusal.seed.expect("it is a random walk");
    let again = wrong.sample(Walks { seed, count: 1, steps: 3 }).refusal.expect("it is the wrong walk");
    assert_eq!(again.run, refusal.run);
}

#[test]
fn walks_end_where_nothing_changes_any_more_and_at_their_bound() {
    for (bound, steps) in [(2, 2), (9, 3)] {
        let report = held(system(3), state).sample(Walks { seed: 0, count: 10, steps: bound });
        report.is_not_refused();
        assert_eq!((report.transitions, report.states), (10 * steps, 10 * (steps + 1)));
    }
}

/// Returns a trace of the module `M` in `text`, whose only variable `x` has these values.
fn trace(text: String, values: &[i64]) -> Trace {
    let state = |value: i64| variables([("x", number(value))]);
    let mut trace = Trace::new("M", state(values[0])).modules(vec![("M", &*text.leak())].leak());
    for (place, value) in values.iter().enumerate().skip(1) {
        trace.step(place, "a step".to_string(), state(*value));
    }
    trace
}

#[test]
fn a_refusal_names_the_variables_that_differ_from_the_closest_action() {
    const MODULE: &str = r"---- MODULE M ----
EXTENDS Naturals
VARIABLES terms, sent, clock
Init == terms = <<0, 0>> /\ sent = {} /\ clock = 0
Set(s, t) == LET all == sent \cup {t} IN terms' = [terms EXCEPT ![s] = t] /\ sent' = all
Rest == <<clock>>
Raise(s) == terms[s] = 0 /\ Set(s, 1) /\ UNCHANGED Rest
Tick == clock' \in {clock + 1} /\ UNCHANGED <<terms, sent>>
Never == clock > 0 /\ UNCHANGED <<terms, sent, clock>>
Next == (\E s \in 1 .. 2 : Raise(s)) \/ Tick \/ Never
====";
    let state = |terms: [u8; 2], sent: &[u8], clock: u8| {
        let sent = set(sent.iter().copied().map(number));
        variables([("terms", tuple(terms.map(number))), ("sent", sent), ("clock", number(clock))])
    };
    let cases: [(_, _, &[&str]); 4] = [
        (state([0, 2], &[1], 0), "Raise(s = 2)", &["terms'[2] is 2, but must be 1"]),
        (state([0, 1], &[2], 0), "Raise(s = 2)", &["sent' must not contain 2", "sent' must contain 1"]),
        (state([1, 0], &[1], 5), "Raise(s = 1)", &["clock' is 5, but must be 0"]),
        (state([0, 0], &[], 5), "Tick", &["clock' is 5, which the action cannot choose"]),
    ];
    for (next, action, lines) in cases {
        let mut trace = Trace::new("M", state([0, 0], &[], 0)).modules(&[("M", MODULE)]);
        trace.step(0, "a step".to_string(), next);
        let refusal = trace.check().refusal.expect("no action allows it");
        assert_eq!(refusal.closest[0].action, action, "{refusal}");
        assert_eq!(refusal.mismatches[0], lines, "{refusal}");
        assert!(refusal.to_string().contains(&format!(" is false\n    {}\n", lines[0])), "{refusal}");
        let never = refusal.closest.iter().position(|blocked| blocked.action == "Never").expect("it is an action");
        assert_eq!(refusal.mismatches[never], [""; 0]);
    }
}

#[test]
fn a_specification_with_long_chains_is_checked_and_explained() {
    let long = |item: fn(usize) -> String, separator| Vec::from_iter((0..10_000).map(item)).join(separator);
    let text = format!(
        "---- MODULE M ----\nEXTENDS Integers, TLC\nVARIABLE x\nTable == {}\nInit == {}\n\
         Jump(to) == x = -1 /\\ x' = to\nNext == {} \\/ x' = Table[x] + {}\n====",
        long(|row| format!("{row} :> {}", row + 1), " @@ "),
        long(|row| format!("x < {row}"), " /\\ "),
        long(|row| format!("Jump({row})"), " \\/ "),
        long(|_| "0".to_string(), " + "),
    );
    let check = move || trace(text, &[-1, 9998, 9999, 7]).check();
    let report = std::thread::Builder::new().stack_size(1 << 20).spawn(check).unwrap().join().unwrap();
    assert_eq!(report.actions, [("Jump".to_string(), 1), ("disjunct 10001 of Next".to_string(), 1)]);
    let refusal = report.refusal.expect("the table leads from 9999 to 10000");
    assert_eq!(refusal.place, 3);
    assert!(refusal.closest.iter().any(|blocked| blocked.conjunct.starts_with("x' = Table[x] + 0 + 0")));
}

#[test]
fn a_trace_extends_a_specification_however_its_file_was_saved() {
    let clean = "---- MODULE M ----\nVARIABLE x\nInit == x = 0\nNext == FALSE\n====\n";
    for text in [
        format!("\u{feff}{}", clean.replace('\n', "\r\n")),
        clean.replace('\n', "\r"),
        clean.replace('\n', "\n\t"),
        clean.replace("\n====", " (* é *) ===="),
        clean.replace("Init", "(*\n====\n*)\n---- MODULE Inner ----\n====\nInit"),
        format!("Title\n=====\n{clean}History\n=======\n"),
    ] {
        let report = trace(text.clone(), &[0, 1, 2]).traced_by("Traced == x' = 1").check();
        assert_eq!(report.refusal.map(|refusal| refusal.place), Some(2), "{text}");
    }
}

/// Explores a specification of which `constants` must satisfy `assumption`. Its table in the manifest has `shared`.
fn explore_assuming(shared: &str, constants: &str, assumption: &str) -> Result<Report, Error> {
    let directory = tempfile::tempdir().unwrap();
    let module = format!(
        "---- MODULE M ----\nCONSTANTS Nodes, Leader\nASSUME {assumption}\nVARIABLE x\n\
         Init == x = Leader\nNext == FALSE\n===="
    );
    let manifest = format!("[M]\nconstants = {{ {shared} }}\n[M.run.MC]\nconstants = {{ {constants} }}");
    std::fs::write(directory.path().join("M.tla"), module).unwrap();
    std::fs::write(directory.path().join("manifest.toml"), manifest).unwrap();
    let map = |_: Seen<'_>| variables([("x", string("b"))]);
    Conformance::from_file(directory.path().join("M.tla"), system(3), map).run("MC").try_explore(None)
}

#[test]
fn choose_tries_model_values_in_the_order_of_the_manifest() {
    for (shared, constants, first) in [
        ("", "Nodes = '{b, a}', Leader = 'b'", "= Leader"),
        ("", "Nodes = '{a, b}', Leader = 'b'", "# Leader"),
        ("", "Leader = 'b', Nodes = '{a, b}'", "= Leader"),
        ("Nodes = '{b}'", "Leader = 'b', Nodes = '{a, b}'", "# Leader"),
    ] {
        let assumption = format!(r"Leader \in Nodes /\ (CHOOSE n \in Nodes : TRUE) {first}");
        explore_assuming(shared, constants, &assumption).unwrap().is_not_refused();
    }
}

#[test]
fn a_model_value_that_would_be_equal_to_a_string_is_an_error() {
    let error = explore_assuming("", "Nodes = '{a, b}', Leader = 'b'", r#""a" \in Nodes"#).unwrap_err().to_string();
    assert!(error.starts_with("the model value a of MC would be equal to the string \"a\" in "), "{error}");
}
