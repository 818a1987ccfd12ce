//! Exports runs in the Informal Trace Format (ITF) of Apalache and Quint.

mod values;

use super::model::{AnyState, AnyStep, AnySystem};
use crate::event::{Data, Module};
use crate::random::Random;
use crate::system::words::{EnvelopeInWords, InFull, ProcessInWords, Words};
use crate::system::{CrashKind, Death, Local, Mark, Step, System, Trace, TraceStep, readable};
use serde_json::{Map, Value as Json, json};
use stateright::Model;
use values::{Encoder, integer, option, tuple, variant};

const VARIABLES: [&str; 8] =
    ["processes", "network", "partition", "history", "sent", "indications", "mbt::actionTaken", "mbt::nondetPicks"];
const PICKS: [&str; 8] = ["process", "from", "message", "request", "timer", "key", "choice", "crash"];

/// The number and the length of the random walks that look for elements of collections that a run leaves empty.
const WALKS: u64 = 32;
const WALK_STEPS: usize = 64;

impl<A: Module, H: Data> System<A, H> {
    /// Exports a trace of this system in the Informal Trace Format. See [`AnySystem::itf`].
    pub fn itf(&self, trace: &Trace) -> Option<String> {
        AnySystem::from(self.clone()).itf(trace)
    }
}

impl AnySystem {
    /// Exports a trace as JSON in the Informal Trace Format (ITF), which Apalache and Quint write and the `itf` crate
    /// reads. Returns `None` if the trace is not a run of this system.
    ///
    /// Each state names the step that led to it in `mbt::actionTaken`, and has its arguments in `mbt::nondetPicks`, so
    /// the file can drive another implementation. Values are converted from their `Debug` output, without elision.
    /// `docs/check/traces.md` in the repository describes the variables and the encoding.
    ///
    /// ```
    /// # use synod::broadcast::{Broadcast, best_effort::BestEffort};
    /// # use synod::check::check;
    /// # use synod::system::{Script, System};
    /// let system = System::new(vec![BestEffort::<u8>::new(2); 2])
    ///     .script(0, Script::at_any_time([Broadcast(7)]))
    ///     .always("silence").messages(|messages| messages.count() == 0);
    /// let report = check(&system).violates("silence", 1);
    /// let json = system.itf(report.property("silence").trace.as_ref().unwrap()).unwrap();
    /// assert!(json.contains(r#""mbt::actionTaken":"request""#));
    /// ```
    #[doc(alias = "Quint", alias = "Apalache", alias = "model-based testing")]
    pub fn itf(&self, trace: &Trace) -> Option<String> {
        self.itf_all(&[trace])?.pop()
    }

    /// Exports several traces as [`itf`](AnySystem::itf) does, so that a field has the same type in all of them.
    pub fn itf_all(&self, traces: &[&Trace]) -> Option<Vec<String>> {
        let runs: Vec<Vec<AnyStep>> = traces.iter().map(|trace| self.steps(trace)).collect::<Option<_>>()?;
        let description = format!("Created by Synod, assuming {}", self.assumptions().join("; "));
        let _in_full = InFull::begin();
        let mut export = Export { system: self, encoder: Encoder::default() };
        // The first pass only finds out which of the empty collections are maps.
        for steps in &runs {
            export.states(steps)?;
        }
        export.settle_empty_collections();
        let file = |(steps, trace): (&Vec<AnyStep>, &&Trace)| {
            let mut json = json!({
                "#meta": {
                    "format": "ITF",
                    "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
                    "description": description,
                },
                "vars": VARIABLES,
                "states": export.states(steps)?,
            });
            if let Some(first_step) = trace.loop_start {
                json["loop"] = first_step.checked_sub(1)?.into();
            }
            Some(format!("{json}\n"))
        };
        runs.iter().zip(traces).map(file).collect()
    }
}

struct Export<'a> {
    system: &'a AnySystem,
    encoder: Encoder,
}

impl Export<'_> {
    fn states(&mut self, steps: &[AnyStep]) -> Option<Vec<Json>> {
        let mut states = self.system.init_states();
        for step in steps {
            states.push(self.system.next_state(states.last()?, step.clone())?);
        }
        // The caller's trace has abbreviated values.
        let trace = self.system.trace(steps);
        let causes = [None].into_iter().chain(steps.iter().zip(&trace.steps).map(Some));
        Some((0..).zip(&states).zip(causes).map(|((index, state), cause)| self.state(index, state, cause)).collect())
    }

    fn state(&mut self, index: usize, state: &AnyState, cause: Option<(&AnyStep, &TraceStep)>) -> Json {
        let (words, kept) = (self.system.cells(), &state.kept);
        let process = |(id, process)| json!([integer(id), self.process(&words.process(process))]);
        let processes: Vec<Json> = kept.processes.iter().enumerate().map(process).collect();
        let network: Vec<Json> = kept.network.iter().map(|envelope| self.envelope(&words.envelope(envelope))).collect();
        let (sent, indications) = cause.map(|(_, step)| self.outputs(step)).unwrap_or_default();
        let mut picks = cause.map(|(step, _)| self.picks(step)).unwrap_or_default();
        let picks = object(PICKS.iter().map(|name| (*name, option(picks.remove(*name)))));
        json!({
            "#meta": { "index": index },
            "processes": { "#map": processes },
            "network": network,
            "partition": option(kept.spent.cut.map(|cut| self.partition(cut))),
            "history": self.encoder.encode("history", &readable(&kept.history)),
            "sent": sent,
            "indications": indications,
            "mbt::actionTaken": cause.map_or("init", |(_, step)| step.kind),
            "mbt::nondetPicks": picks,
        })
    }

    fn process(&mut self, process: &ProcessInWords) -> Json {
        let timers: Vec<Json> = process.timers.iter().map(|(timer, _)| self.encoder.encode("timer", timer)).collect();
        let choices = process.choices.as_ref().map(|choices| self.encoder.encode("choices", choices));
        json!({
            "status": process.standing,
            "state": option((process.standing == "up").then(|| self.encoder.encode("state", &process.state))),
            "storage": option(process.stored.as_ref().map(|stored| self.encoder.encode("storage", stored))),
            "timers": { "#set": timers },
            "choices": choices.unwrap_or(json!({ "#map": [] })),
        })
    }

    fn envelope(&mut self, envelope: &EnvelopeInWords) -> Json {
        let [from, to] = [envelope.from, envelope.to].map(|id| integer(usize::from(id)));
        json!({ "from": from, "to": to, "message": self.encoder.encode("message", &envelope.message) })
    }

    fn partition(&self, index: u8) -> Json {
        let partition = &self.system.system.rules().network.partitions[usize::from(index)];
        let side = |side: &Vec<usize>| json!({ "#set": side.iter().map(integer).collect::<Vec<_>>() });
        json!({ "from": side(&partition.sides[0]), "to": side(&partition.sides[1]), "one_way": partition.one_way })
    }

    /// Returns the messages that a step sends, and its indications.
    fn outputs(&mut self, step: &TraceStep) -> (Vec<Json>, Vec<Json>) {
        let from = step.process.unwrap_or_default().into();
        let sent = step.sent.iter().cloned().map(|(to, message)| EnvelopeInWords { from, to: to.into(), message });
        let sent = sent.map(|envelope| self.envelope(&envelope)).collect();
        let indications = step.marks.iter().filter_map(|mark| match mark {
            Mark::Indication(indication) => Some(self.encoder.encode("indication", indication)),
            _ => None,
        });
        (sent, indications.collect())
    }

    /// Returns the arguments of a step.
    fn picks(&mut self, step: &AnyStep) -> Map<String, Json> {
        let step = self.system.in_words(step);
        let mut picks = Vec::new();
        if let Some(EnvelopeInWords { from, to, message }) = step.envelope() {
            picks.push(("process", integer(usize::from(*to))));
            picks.push(("from", integer(usize::from(*from))));
            picks.push(("message", self.encoder.encode("message", message)));
        }
        if let Step::Act { process, .. } | Step::Crash(process, _) | Step::Corrupt(process) = step {
            picks.push(("process", integer(usize::from(process))));
        }
        match step.local() {
            Some(Local::Request(request)) => picks.push(("request", self.encoder.encode("request", request))),
            Some(Local::Timeout(timer)) => picks.push(("timer", self.encoder.encode("timer", timer))),
            Some(Local::Random(key, value)) => {
                picks.extend([("key", key.as_str().into()), ("choice", self.encoder.encode("choice", value))]);
            }
            Some(Local::Recover) | None => {}
        }
        picks.extend(step.death().map(|death| ("crash", crash(death))));
        object(picks)
    }

    /// Looks at other states of the system until each `{}` of the run is known to be a set or a map.
    fn settle_empty_collections(&mut self) {
        let (system, unsettled) = (self.system, self.encoder.unsettled());
        for seed in 0..WALKS {
            if unsettled.iter().all(|position| self.encoder.is_settled(position)) {
                return;
            }
            let mut random = Random::new(seed);
            let walk = std::iter::successors(system.init_states().pop(), |state| {
                let mut enabled = Vec::new();
                system.actions(state, &mut enabled);
                let step = (!enabled.is_empty()).then(|| enabled.swap_remove(random.below(enabled.len())))?;
                system.next_state(state, step).filter(|next| !system.has_panicked(next) && is_explored(system, next))
            });
            walk.take(WALK_STEPS).for_each(|state| self.learn(&state));
        }
    }

    fn learn(&mut self, state: &AnyState) {
        let (words, kept) = (self.system.cells(), &state.kept);
        for process in kept.processes.iter().map(|process| words.process(process)) {
            self.encoder.learn("state", process.state);
            process.stored.into_iter().for_each(|stored| self.encoder.learn("storage", stored));
        }
        kept.network.iter().for_each(|envelope| self.encoder.learn("message", words.envelope(envelope).message));
        self.encoder.learn("history", readable(&kept.history));
    }
}

/// Returns whether a state satisfies the state constraints, beyond which a system may exceed the checker's limits.
fn is_explored(system: &AnySystem, state: &AnyState) -> bool {
    crate::system::caught(|| system.within_boundary(state)) == Ok(true)
}

fn crash(death: Death) -> Json {
    let when = match death {
        Death::BeforeSave(_) => variant("BeforeSave", tuple(Vec::new())),
        Death::AfterSave(_, indications) => variant("AfterSave", integer(indications)),
    };
    json!({ "when": when, "permanent": death.kind() == CrashKind::Stop })
}

/// Collects the fields of an object. `collect` would compile a sort for each caller.
fn object<'a>(fields: impl IntoIterator<Item = (&'a str, Json)>) -> Map<String, Json> {
    let mut object = Map::new();
    object.extend(fields.into_iter().map(|(name, value)| (name.to_string(), value)));
    object
}
