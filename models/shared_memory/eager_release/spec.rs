//! Conformance of eager release consistency to `tla/shared_memory/Release.tla`.

use super::Eager;
use crate::lazy_release::spec::{Local, mapped, waiter, with_programs, words};
use crate::release::{Programs, recording, runs};
use synod::shared_memory::eager_release::Message;
use synod::shared_memory::release::Config;
use synod::time::vector::VectorClock;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let split = |programs| instance("MCReleaseEagerSplit", Config::new(3).max_message_bytes(0), programs);
    Suite {
        instances: vec![
            instance("MCReleaseEager", Config::new(2), runs::TWO_LOCKS).taking(458),
            split(runs::ONE_WRITER).taking(587),
        ],
        sampled: vec![with_programs(split(runs::EXAMPLE), runs::EXAMPLE)],
        walks: 30,
        mutants: Vec::new(),
    }
}

fn instance(run: &'static str, config: Config, programs: Programs) -> Conformance {
    Conformance::new("Release", run, recording(Eager::new(config), programs), move |view| {
        let locals = view.processes.states().map(|(_, state)| Local {
            process: &state.process,
            awaited: state.awaited,
            log: Default::default(),
            collected: 0,
        });
        let (locals, n, zero) = (Vec::from_iter(locals), config.processes(), VectorClock::default());
        let message = |message: &Message<usize>| match message {
            Message::Request(request) => Some(("Request", waiter(n, request, &zero))),
            Message::Forward(request) => Some(("Forward", waiter(n, request, &zero))),
            Message::Grant(lock) => Some(("Grant", record([("granted", number(*lock))]))),
            Message::Update(diffs) => Some(("Update", record([("words", words(diffs.iter().flatten()))]))),
            _ => None,
        };
        mapped(&config, view, &locals, &|()| zero.clone(), &message)
    })
}
