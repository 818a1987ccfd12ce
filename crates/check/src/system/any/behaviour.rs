//! A system's behavior on its concrete types: the only part of a search that is monomorphized for each actor type.

#[cfg(feature = "runtime")]
use super::actor::AnyActor;
use super::value::{Content, Value, known, shared};
use crate::event::{Data, Module};
use crate::rename::Renaming;
use crate::system::Mark;
use crate::system::fault::Spent;
use crate::system::global::{Global, Standing};
use crate::system::local::{self, Cause, Local, LocalOf, Outcome, Sort};
use crate::system::observe::ObservationOf;
use crate::system::plain::{self, State};
use crate::system::process::{EnvelopeOf, Process};
use crate::system::property::{Kind, Messages, Predicate, Processes, Reads, Test, View};
use crate::system::reduction::Reduction;
use crate::system::rules::Rules;
use crate::system::timing::Tick;
use crate::system::words::{self, EnvelopeInWords, LocalInWords, ProcessInWords};
use crate::system::{Property, System};
use stateright::actor::Id;
use std::sync::Arc;

/// A state, of which the parts are [`Value`]s.
pub(crate) type Untyped = Global<Value, Value, Value>;

/// A [`System`], whatever its types. Each [`Value`] that it is given has one of its own types.
pub(crate) trait Behaviour: Send + Sync {
    fn rules(&self) -> &Rules;
    fn assumptions(&self) -> Vec<String>;
    fn without_reduction(&self) -> Arc<dyn Behaviour>;
    #[cfg(feature = "runtime")]
    fn of_any_actors(&self) -> System<AnyActor, Value>;

    fn unborn(&self) -> Value;
    fn first_history(&self) -> Value;
    fn standing(&self, process: &Value) -> Standing;
    fn ends(&self, envelope: &Value) -> (Id, Id);
    fn offers(&self, id: usize, process: &Value) -> Vec<(Value, Sort)>;
    /// Returns the reaction of process `id`. The observations are a value too.
    fn react(&self, id: usize, process: &Value, cause: Cause<&Value, &Value>) -> Vec<Outcome<Value, Value, Value>>;
    fn tick(&self, process: &Value, tick: Tick) -> Value;
    /// Returns the observations of a step in which there is nothing to observe.
    fn nothing_seen(&self) -> Value;
    /// Returns the history after the observer has seen these observations; `None` if the observer panics.
    fn observe(&self, history: &Value, seen: &Value) -> Option<Value>;
    fn lies(&self, liar: usize, history: &Value) -> Vec<Value>;

    fn claims(&self) -> Vec<Claimed>;
    /// Returns the parts of a state that the cuts read.
    fn cuts(&self) -> Vec<Reads>;
    /// Returns whether a condition holds. Conditions are numbered: first the properties', then the cuts, then the
    /// premises.
    fn holds(&self, condition: usize, state: Seen<'_>) -> bool;

    fn reduction(&self) -> Reduced<'_>;
    /// Returns a process, a message or a history with other names.
    fn rename(&self, item: Item<Value>, to: &Renaming) -> Value;
    /// Returns two members of these groups of interchangeable processes that differ by their scripts.
    fn different_scripts(&self) -> Option<(usize, usize)>;
    fn normalise(&self, state: Untyped) -> Untyped;

    fn process_in_words(&self, process: &Value) -> ProcessInWords;
    fn envelope_in_words(&self, envelope: &Value) -> EnvelopeInWords;
    fn local_in_words(&self, local: &Value) -> LocalInWords;
    fn seen_in_words(&self, seen: &Value) -> Vec<Mark>;
    /// Returns the kind of an event by which a process acts by itself, without the data.
    fn local_kind(&self, local: &Value) -> Local<(), (), ()>;

    /// Returns the scope in which the code of [`Behaviour::of_any_actors`] must run.
    #[cfg(feature = "runtime")]
    fn scope(&self) -> Option<super::Scope> {
        None
    }
}

/// A property without its condition: the claim, and the parts of a state that it reads.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Claimed {
    pub name: &'static str,
    pub kind: Kind,
    pub reads: Reads,
    /// The parts of a state that its premise reads, if it has one.
    pub premise: Option<Reads>,
}

/// A part of a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Item<T> {
    Process(T),
    Message(T),
    History(T),
}

impl<T> Item<T> {
    /// Returns the same part in another form.
    pub fn map<U>(self, to: impl FnOnce(T) -> U) -> Item<U> {
        match self {
            Item::Process(process) => Item::Process(to(process)),
            Item::Message(message) => Item::Message(to(message)),
            Item::History(history) => Item::History(to(history)),
        }
    }
}

/// The reduction of a system: the states that it takes for one another.
pub(crate) enum Reduced<'a> {
    /// Each state stands for itself.
    None,
    /// States that differ by the names of the processes of these groups count as one.
    Symmetry(&'a [Vec<usize>]),
    /// States with the same normal form, which has this name, count as one.
    NormalForm(&'static str),
}

/// A state, as conditions see it.
#[derive(Clone, Copy)]
pub(crate) struct Seen<'a> {
    pub processes: Chosen<'a>,
    pub messages: Chosen<'a>,
    pub history: &'a dyn Content,
    pub spent: &'a Spent,
}

/// Some of many values, by their places.
#[derive(Clone, Copy)]
pub(crate) struct Chosen<'a> {
    pub values: &'a [Value],
    pub places: &'a [u32],
}

impl<'a> Chosen<'a> {
    fn known<T: 'static>(self) -> Vec<&'a T> {
        self.places.iter().map(|place| known(&*self.values[*place as usize])).collect()
    }
}

/// Returns the state of which these are the values, with the types of its system.
pub(crate) fn typed<A: Module, H: Data>(state: &Untyped) -> State<A, H> {
    Global {
        processes: state.processes.iter().map(shared).collect(),
        network: state.network.iter().map(shared).collect(),
        aged: state.aged,
        history: shared(&state.history),
        spent: state.spent,
    }
}

/// Returns a state without its types.
pub(crate) fn untyped<A: Module, H: Data>(state: State<A, H>) -> Untyped {
    let mut processes: Vec<Value> = Vec::new();
    for process in state.processes {
        processes.push(process);
    }
    let mut network: Vec<Value> = Vec::new();
    for envelope in state.network {
        network.push(envelope);
    }
    Global { processes, network, aged: state.aged, history: state.history, spent: state.spent }
}

/// Calls `look` with all parts of a state.
pub(crate) fn seen<T>(state: &Untyped, look: impl FnOnce(Seen<'_>) -> T) -> T {
    let all = |values: &[Value]| (0..).take(values.len()).collect::<Vec<u32>>();
    let Untyped { processes, network, history, spent, .. } = state;
    look(Seen {
        processes: Chosen { values: processes, places: &all(processes) },
        messages: Chosen { values: network, places: &all(network) },
        history: &**history,
        spent,
    })
}

impl Seen<'_> {
    /// Calls `look` with the parts of the state, with the types of its system.
    pub fn view<A: Module, H: Data, T>(self, look: impl FnOnce(View<'_, A, H>) -> T) -> T {
        look(View {
            processes: Processes(&self.processes.known()),
            messages: Messages(&self.messages.known()),
            history: known(self.history),
            spent: self.spent,
        })
    }
}

impl<A: Module, H: Data> System<A, H> {
    /// Returns the condition with this number, as [`Behaviour::holds`] counts them.
    fn condition(&self, place: usize) -> &Predicate<A, H> {
        if let Some(property) = self.properties().get(place) {
            return &property.predicate;
        }
        let place = place - self.properties().len();
        if let Some((_, cut)) = self.cuts().get(place) {
            return cut;
        }
        let mut premises = self.properties().iter().filter_map(|property| property.premise.as_ref());
        premises.nth(place - self.cuts().len()).expect("a system is asked about its own conditions")
    }
}

impl<A: Module, H: Data> Behaviour for System<A, H> {
    fn rules(&self) -> &Rules {
        &self.rules
    }

    fn assumptions(&self) -> Vec<String> {
        System::assumptions(self)
    }

    fn without_reduction(&self) -> Arc<dyn Behaviour> {
        Arc::new(System::without_reduction(self.clone()))
    }

    #[cfg(feature = "runtime")]
    fn of_any_actors(&self) -> System<AnyActor, Value> {
        super::actor::of_any_actors(self)
    }

    fn unborn(&self) -> Value {
        Arc::new(Process::<A>::unborn(None))
    }

    fn first_history(&self) -> Value {
        self.first_history.clone()
    }

    fn standing(&self, process: &Value) -> Standing {
        plain::standing(known::<Process<A>>(&**process))
    }

    fn ends(&self, envelope: &Value) -> (Id, Id) {
        let envelope: &EnvelopeOf<A> = known(&**envelope);
        (envelope.from, envelope.to)
    }

    fn offers(&self, id: usize, process: &Value) -> Vec<(Value, Sort)> {
        let mut offers: Vec<(Value, Sort)> = Vec::new();
        for (local, sort) in System::offers(self, id, known(&**process)) {
            offers.push((Arc::new(local), sort));
        }
        offers
    }

    fn react(&self, id: usize, process: &Value, cause: Cause<&Value, &Value>) -> Vec<Outcome<Value, Value, Value>> {
        let cause = match cause {
            Cause::Start => Cause::Start,
            Cause::Message(envelope) => Cause::Message(known::<EnvelopeOf<A>>(&**envelope)),
            Cause::Local(local) => Cause::Local(known::<LocalOf<A>>(&**local)),
            Cause::Crash(kind) => Cause::Crash(kind),
            Cause::Corrupt => Cause::Corrupt,
        };
        let mut outcomes = Vec::new();
        for outcome in System::react(self, id, known(&**process), cause) {
            let mut sent: Vec<Value> = Vec::new();
            for envelope in outcome.sent {
                sent.push(Arc::new(envelope));
            }
            let (process, seen): (Value, Value) = (Arc::new(outcome.process), Arc::new(outcome.seen));
            outcomes.push(Outcome { process, sent, seen, death: outcome.death, ignored: outcome.ignored });
        }
        outcomes
    }

    fn tick(&self, process: &Value, tick: Tick) -> Value {
        Arc::new(local::tick(known::<Process<A>>(&**process), tick))
    }

    fn nothing_seen(&self) -> Value {
        Arc::new(Vec::<ObservationOf<A>>::new())
    }

    fn observe(&self, history: &Value, seen: &Value) -> Option<Value> {
        let seen: &Vec<ObservationOf<A>> = known(&**seen);
        Some(plain::observe(self, &shared(history), seen).ok()?)
    }

    fn lies(&self, liar: usize, history: &Value) -> Vec<Value> {
        let mut lies: Vec<Value> = Vec::new();
        for lie in System::lies(self, liar, known(&**history)) {
            lies.push(Arc::new(lie));
        }
        lies
    }

    fn claims(&self) -> Vec<Claimed> {
        let claimed = |property: &Property<A, H>| Claimed {
            name: property.name,
            kind: property.kind,
            reads: property.predicate.reads(),
            premise: property.premise.as_ref().map(Predicate::reads),
        };
        self.properties().iter().map(claimed).collect()
    }

    fn cuts(&self) -> Vec<Reads> {
        System::cuts(self).iter().map(|(_, cut)| cut.reads()).collect()
    }

    fn holds(&self, condition: usize, state: Seen<'_>) -> bool {
        match &self.condition(condition).test {
            Test::History(test) => test(known(state.history)),
            Test::Processes(test) => test(Processes(&state.processes.known())),
            Test::Messages(test) => test(Messages(&state.messages.known())),
            Test::Everything(test) => state.view(&**test),
        }
    }

    fn reduction(&self) -> Reduced<'_> {
        match &self.reduction {
            Reduction::None => Reduced::None,
            Reduction::Symmetry(symmetry) => Reduced::Symmetry(&symmetry.groups),
            Reduction::NormalForm(form) => Reduced::NormalForm(form.name),
        }
    }

    fn rename(&self, item: Item<Value>, to: &Renaming) -> Value {
        let Reduction::Symmetry(symmetry) = &self.reduction else {
            unreachable!("only a system with interchangeable processes is asked about them");
        };
        match item {
            Item::Process(process) => Arc::new((symmetry.process)(known(&*process), to)),
            Item::Message(message) => Arc::new((symmetry.message)(known(&*message), to)),
            Item::History(history) => Arc::new((symmetry.history)(known(&*history), to)),
        }
    }

    fn different_scripts(&self) -> Option<(usize, usize)> {
        match &self.reduction {
            Reduction::Symmetry(symmetry) => (symmetry.different_scripts)(self, &symmetry.groups),
            _ => None,
        }
    }

    fn normalise(&self, state: Untyped) -> Untyped {
        let Reduction::NormalForm(form) = &self.reduction else {
            unreachable!("only a system with a normal form is asked for it");
        };
        let normal = (form.function)(typed::<A, H>(&state));
        untyped::<A, H>(normal)
    }

    fn process_in_words(&self, process: &Value) -> ProcessInWords {
        words::process(known::<Process<A>>(&**process))
    }

    fn envelope_in_words(&self, envelope: &Value) -> EnvelopeInWords {
        words::envelope(known::<EnvelopeOf<A>>(&**envelope))
    }

    fn local_in_words(&self, local: &Value) -> LocalInWords {
        words::local(known::<LocalOf<A>>(&**local))
    }

    fn seen_in_words(&self, seen: &Value) -> Vec<Mark> {
        words::seen(known::<Vec<ObservationOf<A>>>(&**seen))
    }

    fn local_kind(&self, local: &Value) -> Local<(), (), ()> {
        match known::<LocalOf<A>>(&**local) {
            Local::Request(_) => Local::Request(()),
            Local::Timeout(_) => Local::Timeout(()),
            Local::Random(key, _) => Local::Random(key.clone(), ()),
            Local::Recover => Local::Recover,
        }
    }
}
