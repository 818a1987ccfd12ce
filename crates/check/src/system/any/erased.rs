//! The behavior of every system: the steps of `System<AnyActor, Value>`, which are compiled once.

use super::actor::AnyActor;
use super::behaviour::{Behaviour, Chosen, Claimed, Item, Reduced, Seen, Untyped};
use super::erase::Pieces;
use super::twin::{AnyEnvelope, AnyLocal, AnyProcess, Twins, envelope, process};
use super::value::{Content, Value, any, known};
use crate::rename::Renaming;
use crate::system::global::Standing;
use crate::system::local::{self, Cause, Local, Outcome, Sort};
use crate::system::observe::Observation;
use crate::system::process::Cell;
use crate::system::property::{self, Each, Kind, Predicate, Property, Reads};
use crate::system::timing::Tick;
use crate::system::view::{Messages, Processes, View};
use crate::system::words::{self, EnvelopeInWords, LocalInWords, ProcessInWords};
use crate::system::{Mark, Reduction, Rules, Spent, System, caught, plain};
use stateright::actor::Id;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

type Observations = Vec<Observation<Value, Value>>;

/// A predicate on the typed copies of a state's parts.
#[derive(Clone)]
pub(super) struct Condition {
    reads: Reads,
    each: Option<Each>,
    holds: Arc<dyn Fn(Seen<'_>) -> bool + Send + Sync>,
}

impl Condition {
    pub fn new(reads: Reads, each: Option<Each>, holds: Box<dyn Fn(Seen<'_>) -> bool + Send + Sync>) -> Self {
        Condition { reads, each, holds: holds.into() }
    }

    /// Skips the conversion of the parts that the condition does not read. `placeholder` is any history of the system.
    fn narrowed(self, placeholder: Value) -> Self {
        let Condition { reads, each, holds } = self;
        let narrowed = move |state: Seen<'_>| {
            let none = Chosen::Erased(&[], &[]);
            let empty = Seen { processes: none, messages: none, history: &*placeholder, ..state };
            holds(match reads {
                Reads::History => Seen { history: state.history, ..empty },
                Reads::Processes => Seen { processes: state.processes, ..empty },
                Reads::Messages => Seen { messages: state.messages, ..empty },
                Reads::Everything => state,
            })
        };
        Condition { reads, each, holds: Arc::new(narrowed) }
    }

    /// Returns it as a predicate of the erased system, for timed simulation. That copies what it reads each time.
    fn predicate(&self, twins: Twins) -> Predicate<AnyActor, Value> {
        let test = self.holds.clone();
        let holds = move |processes: &[&AnyProcess], sent: &[&AnyEnvelope], history: &dyn Content, spent: &Spent| {
            let processes = Vec::from_iter(processes.iter().map(|&process| twins.process(process.clone())));
            let sent = Vec::from_iter(sent.iter().map(|&envelope| twins.envelope(envelope.clone())));
            let places = Vec::from_iter((0..).take(processes.len().max(sent.len())));
            let all = |values| Chosen::Erased(values, &places[..values.len()]);
            test(Seen { processes: all(&processes), messages: all(&sent), history, spent })
        };
        let none = Spent::default();
        match self.reads {
            Reads::History => property::history(move |history: &Value| holds(&[], &[], &**history, &none)),
            Reads::Processes => property::processes(move |all: Processes<'_, AnyActor>| holds(all.0, &[], &(), &none)),
            Reads::Messages => property::messages(move |all: Messages<'_, AnyActor>| {
                holds(&[], &Vec::from_iter(all.untracked()), &(), &none)
            }),
            Reads::Everything => property::everything(move |view: View<'_, AnyActor, Value>| {
                holds(view.processes.0, &Vec::from_iter(view.messages.untracked()), &**view.history, view.spent)
            }),
        }
    }
}

/// A system without its types.
#[derive(Clone)]
pub(super) struct Erased {
    system: System<AnyActor, Value>,
    twins: Twins,
    /// The conditions of the properties and the state constraints, in the order of [`Behaviour::holds`].
    conditions: Vec<Condition>,
    premises: Vec<Condition>,
}

// The methods that generic code calls are never inlined, so that they are compiled in this crate.
impl Erased {
    #[inline(never)]
    pub fn new(rules: &Rules, reduction: &Reduction, twins: Twins, pieces: Pieces) -> Self {
        let system = System {
            rules: rules.clone(),
            actors: pieces.actors.into_iter().map(|handlers| Arc::new(AnyActor::new(handlers))).collect(),
            lies: pieces.lies.map(Arc::from),
            quotable: pieces.quotable.map(Arc::from),
            obituaries: pieces.obituaries.map(Arc::from),
            early: pieces.early.map(Arc::from),
            scripts: pieces.scripts,
            first_history: Arc::new(pieces.first_history),
            observer: pieces.observer.into(),
            properties: Vec::new(),
            cuts: Vec::new(),
            reduction: reduction.clone(),
        };
        Erased { system, twins, conditions: Vec::new(), premises: Vec::new() }
    }

    /// Adds a property. All properties must be added before the first state constraint.
    #[inline(never)]
    pub fn add_property(&mut self, name: &'static str, kind: Kind, condition: Condition, premise: Option<Condition>) {
        let narrowed = |condition: Condition| condition.narrowed(self.first_history());
        let (condition, premise) = (narrowed(condition), premise.map(narrowed));
        let predicate = |condition: &Condition| condition.predicate(self.twins);
        let property =
            Property { name, kind, predicate: predicate(&condition), premise: premise.as_ref().map(predicate) };
        self.system.properties.push(property);
        self.conditions.push(condition);
        self.premises.extend(premise);
    }

    #[inline(never)]
    pub fn add_cut(&mut self, name: &'static str, condition: Condition) {
        let condition = condition.narrowed(self.first_history());
        self.system.cuts.push((name, condition.predicate(self.twins)));
        self.conditions.push(condition);
    }

    #[inline(never)]
    pub fn shared(self) -> Arc<dyn Behaviour> {
        Arc::new(self)
    }
}

impl Behaviour for Erased {
    fn rules(&self) -> &Rules {
        &self.system.rules
    }

    fn assumptions(&self) -> Vec<String> {
        self.system.assumptions()
    }

    fn without_reduction(&self) -> Arc<dyn Behaviour> {
        Erased { system: self.system.clone().without_reduction(), ..self.clone() }.shared()
    }

    fn with_delayed_self_messages(&self) -> Arc<dyn Behaviour> {
        let mut delayed = Erased { conditions: Vec::new(), premises: Vec::new(), ..self.clone() };
        let (mut conditions, mut premises) = (self.conditions.iter().cloned(), self.premises.iter().cloned());
        delayed.system.properties.retain(|property| {
            let (condition, premise) = (conditions.next(), property.premise.as_ref().and_then(|_| premises.next()));
            if property.kind == Kind::Always {
                delayed.conditions.extend(condition);
                delayed.premises.extend(premise);
            }
            property.kind == Kind::Always
        });
        delayed.conditions.extend(conditions);
        delayed.system.rules.delays_self_messages = true;
        delayed.system.rules.assertions = Default::default();
        delayed.shared()
    }

    #[cfg(feature = "runtime")]
    fn of_any_actors(&self) -> System<AnyActor, Value> {
        self.system.clone().without_reduction()
    }

    fn unborn(&self) -> Value {
        self.twins.process(Cell::unborn(None))
    }

    fn first_history(&self) -> Value {
        Value::clone(&self.system.first_history)
    }

    fn standing(&self, value: &Value) -> Standing {
        plain::standing(process(value))
    }

    fn ends(&self, value: &Value) -> (Id, Id) {
        let envelope = envelope(value);
        (envelope.from, envelope.to)
    }

    fn offers(&self, id: usize, value: &Value) -> Vec<(Value, Sort)> {
        self.system.offers(id, process(value)).into_iter().map(|(local, sort)| (any(local), sort)).collect()
    }

    fn react(&self, id: usize, value: &Value, cause: Cause<&Value, &Value>) -> Vec<Outcome<Value, Value, Value>> {
        let wrapped = |Outcome { process, sent, seen, death, ignored }| Outcome {
            process: self.twins.process(process),
            sent: sent.into_iter().map(|sent| self.twins.envelope(sent)).collect(),
            seen: any(seen),
            death,
            ignored,
        };
        self.system.react(id, process(value), unwrapped(cause)).into_iter().map(wrapped).collect()
    }

    fn timers_set(&self, id: usize, value: &Value, cause: Cause<&Value, &Value>) -> Vec<(String, Range<Duration>)> {
        self.system.timers_set(id, process(value), unwrapped(cause))
    }

    fn tick(&self, value: &Value, tick: Tick) -> Value {
        self.twins.process(local::tick(process(value), tick))
    }

    fn nothing_seen(&self) -> Value {
        any(Observations::new())
    }

    fn observe(&self, history: &Value, seen: &Value) -> Option<Value> {
        let mut history = history.clone();
        let seen: &Observations = known(&**seen);
        caught(|| seen.iter().for_each(|observation| (self.system.observer)(&mut history, observation))).ok()?;
        Some(history)
    }

    fn lies(&self, liar: usize, history: &Value) -> Vec<Value> {
        self.system.lies(liar, history).into_iter().map(|lie| self.twins.envelope(lie)).collect()
    }

    fn claims(&self) -> Vec<Claimed> {
        let claimed = |(property, condition): (&Property<AnyActor, Value>, &Condition)| Claimed {
            name: property.name,
            kind: property.kind,
            reads: property.predicate.reads(),
            each: condition.each,
            premise: property.premise.as_ref().map(Predicate::reads),
        };
        self.system.properties.iter().zip(&self.conditions).map(claimed).collect()
    }

    fn cuts(&self) -> Vec<Reads> {
        self.system.cuts.iter().map(|(_, cut)| cut.reads()).collect()
    }

    fn holds(&self, condition: usize, state: Seen<'_>) -> bool {
        let premise = || &self.premises[condition - self.conditions.len()];
        (self.conditions.get(condition).unwrap_or_else(premise).holds)(state)
    }

    fn reduction(&self) -> Reduced<'_> {
        match &self.system.reduction {
            Reduction::None => Reduced::None,
            Reduction::Symmetry(symmetry) => Reduced::Symmetry(&symmetry.groups),
            Reduction::NormalForm(form) => Reduced::NormalForm(form.name),
        }
    }

    fn rename(&self, item: Item<Value>, to: &Renaming) -> Value {
        let Reduction::Symmetry(symmetry) = &self.system.reduction else {
            unreachable!("only a system with interchangeable processes is asked about them");
        };
        (symmetry.rename)(item, to)
    }

    fn different_scripts(&self) -> Option<(usize, usize)> {
        match &self.system.reduction {
            Reduction::Symmetry(symmetry) => symmetry.different_scripts(&self.system.scripts),
            _ => None,
        }
    }

    fn normalize(&self, state: Untyped) -> Untyped {
        let Reduction::NormalForm(form) = &self.system.reduction else {
            unreachable!("only a system with a normal form is asked for it");
        };
        (form.function)(state)
    }

    fn process_in_words(&self, value: &Value) -> ProcessInWords {
        words::process(process(value))
    }

    fn envelope_in_words(&self, value: &Value) -> EnvelopeInWords {
        words::envelope(envelope(value))
    }

    fn local_in_words(&self, local: &Value) -> LocalInWords {
        words::local(known::<AnyLocal>(&**local))
    }

    fn seen_in_words(&self, seen: &Value) -> Vec<Mark> {
        words::seen(known::<Observations>(&**seen))
    }

    fn local_kind(&self, local: &Value) -> Local<(), (), ()> {
        match known::<AnyLocal>(&**local) {
            Local::Request(_) => Local::Request(()),
            Local::Timeout(_) => Local::Timeout(()),
            Local::Random(key, _) => Local::Random(key.clone(), ()),
            Local::Recover => Local::Recover,
        }
    }
}

fn unwrapped<'a>(cause: Cause<&'a Value, &'a Value>) -> Cause<&'a AnyEnvelope, &'a AnyLocal> {
    match cause {
        Cause::Start => Cause::Start,
        Cause::Message(sent) => Cause::Message(envelope(sent)),
        Cause::Local(local) => Cause::Local(known(&**local)),
        Cause::Crash(kind) => Cause::Crash(kind),
        Cause::Corrupt => Cause::Corrupt,
    }
}
