//! Histories and state constraints.

use super::case::{Case, case};
use synod::system::{Observation, ObservationOf, Script, System};
use synod_tests::Toy;

/// Records its requests.
fn listening() -> Toy {
    Toy::new().on_request(|it, request| it.state.push(request))
}

pub fn cases() -> Vec<Case> {
    [histories(), cuts()].into_iter().flatten().collect()
}

fn histories() -> Vec<Case> {
    vec![
        // An observer sees a request before its effects, and every event of a process.
        case(
            "all that an observer sees",
            {
                let keep = |seen: &mut Vec<&'static str>, observation: &ObservationOf<Toy>| {
                    seen.push(match observation {
                        Observation::Request { .. } => "request",
                        Observation::Indication { .. } => "indication",
                        Observation::Crash { .. } => "crash",
                        Observation::Recovery { .. } => "recovery",
                        Observation::Corruption { .. } => "corruption",
                    });
                };
                let told = Toy::new().on_request(|it, request| it.indicate(request));
                let system = System::new([told]).script(0, Script::at_any_time([1])).byzantine(1, |_| Vec::new());
                let system = system.observing(Vec::new(), keep);
                // Nothing; corruption; request, indication; and then corruption.
                system
                    .sometimes("in order")
                    .history(|seen: &Vec<&str>| *seen == ["request", "indication", "corruption"])
            },
            4,
            4,
        )
        .reached("in order", 2),
    ]
}

fn cuts() -> Vec<Case> {
    let counting = || {
        let system = System::new([listening()]).script(0, Script::at_any_time([1; 5]));
        system.explore_while("at most three").processes(|p| p.states().all(|(_, asked)| asked.len() <= 3))
    };
    vec![
        // A state whose steps are cut off is not quiescent.
        case("a cut is no rest", counting().finally("rest").everything(|_| true), 4, 4).nowhere("rest"),
        // Of 3 * 3 states those whose sum is at most 2. Steps: 2; 2 + 2.
        case(
            "two cuts",
            {
                let counters = [listening(), listening()];
                let system =
                    System::new(counters).script(0, Script::at_any_time([1; 2])).script(1, Script::at_any_time([1; 2]));
                let system = system
                    .explore_while("two in all")
                    .processes(|p| p.states().map(|(_, asked)| asked.len()).sum::<usize>() <= 2);
                system.explore_while("one of process 0").processes(|p| p.get(0.into()).asked <= 1)
            },
            5,
            6,
        ),
    ]
}
