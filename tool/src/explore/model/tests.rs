use super::*;
use serde_json::{Value, json};
use std::time::Duration;
use synod::stateright::actor::{ActorModel, Envelope, Id, LossyNetwork, Network};
use synod::stateright::{Expectation, Model, Property};

/// Counts up from 0 or 10, within a boundary.
struct Counter;

impl Model for Counter {
    type State = u8;
    type Action = u8;

    fn init_states(&self) -> Vec<u8> {
        vec![0, 10]
    }

    fn actions(&self, _: &u8, actions: &mut Vec<u8>) {
        actions.extend([2, 0, 1]);
    }

    fn next_state(&self, count: &u8, step: u8) -> Option<u8> {
        (step > 0).then_some(count + step)
    }

    fn within_boundary(&self, count: &u8) -> bool {
        *count <= 14
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("below 14", |_, count| *count < 14)]
    }
}

fn frame(site: &ModelSite, path: &[usize]) -> Value {
    json!(frames::of(&site.replay(path).unwrap(), &site.properties).pop())
}

#[test]
fn a_check_links_to_its_counterexample() {
    let site = ModelSite::new(Counter.into_navigator(), "a::Counter<b_c::D, u8>");
    assert_eq!(site.title, "Counter<D, u8>");
    assert_eq!(json!(site.status())["verdict"]["words"], "not checked yet");
    site.post(&[NAME, "search"], "").unwrap();
    site.searches.wait(NAME, Duration::from_secs(600));
    assert_eq!(site.get(&[NAME], "run=0").unwrap().location.unwrap(), "/model/1/1/1");
    let last = frame(&site, &[1, 1, 1]);
    assert_eq!(last["verdicts"], json!(["VIOLATED here", "holds here"]));
    assert_eq!((&last["environment"], &last["outside"]), (&json!(["state: 14"]), &Value::Null));
    assert!(frame(&site, &[1, 1, 1, 0])["outside"].is_string());
}

#[test]
fn unknown_runs_and_addresses_are_refused() {
    let site = ModelSite::new(Counter.into_navigator(), "");
    for path in ["other", "model/2", "model/0/2", "model/x", "model/.frame"] {
        assert!(site.get(&Vec::from_iter(path.split('/')), "").is_err(), "{path}");
    }
    assert!(explore_model(Counter, "3000").unwrap_err().to_string().starts_with("invalid address \"3000\""));
}

#[test]
fn actors_and_messages_are_recognized_on_every_network() {
    let outside = [Envelope { src: Id::from(9), dst: Id::from(1), msg: "x" }];
    let networks = [Network::new_ordered, Network::new_unordered_nonduplicating, Network::new_unordered_duplicating];
    for (network, remaining) in networks.into_iter().zip([3, 3, 4]) {
        let scripts = [vec![(Id::from(1), "a, {")], vec![(Id::from(0), "b"), (Id::from(0), "c")]];
        let model = ActorModel::new((), ()).actors(scripts).init_network(network(outside));
        let site = ModelSite::new(model.lossy_network(LossyNetwork::Yes).max_crashes(1).into_navigator(), "");
        let after = |kind: &str, from: Value| {
            let choices = frame(&site, &[0])["choices"].take();
            let index = choices.as_array().unwrap().iter().position(|it| it["kind"] == kind && it["from"] == from);
            frame(&site, &[0, index.unwrap()])
        };
        let delivered = after("deliver", json!(0));
        assert_eq!(delivered["step"]["arrow"], json!([0, 1, 0]));
        assert_eq!(delivered["processes"][1]["lines"], json!(["state: 2"]));
        let messages = delivered["messages"].as_array().unwrap();
        let new = Vec::from_iter(messages.iter().filter(|it| it["sent"] == 1).map(|it| &it["text"]));
        assert_eq!((messages.len(), new), (remaining, vec![&json!("\"c\"")]));
        assert_eq!(after("deliver", json!(9))["step"]["arrow"], Value::Null);
        assert_eq!(after("lose", json!(0))["messages"].as_array().unwrap().len(), 2);
        assert_eq!(after("crash", Value::Null)["processes"][0]["status"], "down");
    }
}

#[test]
fn the_fast_engine_links_to_the_run_of_each_property() {
    let scripts = [vec![(Id::from(1), 'a')], vec![(Id::from(0), 'b'), (Id::from(0), 'c')]];
    let model = ActorModel::new((), ())
        .actors(scripts)
        .init_network(Network::new_ordered([]))
        .lossy_network(LossyNetwork::Yes)
        .property(Expectation::Sometimes, "answered", |_, state| *state.actor_states[1] == 2)
        .property(Expectation::Eventually, "always answered", |_, state| *state.actor_states[1] == 2);
    let site = ModelSite::new(actor_navigator(model), "");
    site.post(&[NAME, "search"], "").unwrap();
    site.searches.wait(NAME, Duration::from_secs(600));
    assert!(site.searches.known(NAME).report.unwrap().handler_calls > 0, "only the fast engine counts them");
    let linked = |query| {
        let location = site.get(&[NAME], query).unwrap().location.unwrap();
        frame(&site, &Vec::from_iter(location.split('/').skip(2).map(|index| index.parse().unwrap())))
    };
    assert_eq!(linked("run=0")["verdicts"][0], "reached here");
    let stuck = linked("run=1");
    assert_eq!((&stuck["verdicts"][1], &stuck["choices"]), (&json!("not here"), &json!([])));
}
