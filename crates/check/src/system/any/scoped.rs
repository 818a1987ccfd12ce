//! A system whose code runs inside a caller's scope, on whichever thread a checker calls it.

use super::behaviour::{Behaviour, Claimed, Item, Reduced, Seen, Untyped};
use super::value::Value;
use crate::rename::Renaming;
use crate::system::Mark;
use crate::system::global::Standing;
use crate::system::local::{Cause, Local, Outcome, Sort};
use crate::system::property::Reads;
use crate::system::rules::Rules;
use crate::system::timing::Tick;
use crate::system::words::{EnvelopeInWords, LocalInWords, ProcessInWords};
use stateright::actor::Id;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

/// A function that calls its argument once.
pub(crate) type Scope = Arc<dyn Fn(&mut dyn FnMut()) + Send + Sync>;

/// Calls `call` inside `scope`, if there is one.
pub(crate) fn in_scope<T>(scope: Option<&Scope>, call: impl FnOnce() -> T) -> T {
    let Some(scope) = scope else { return call() };
    let (mut call, mut result) = (Some(call), None);
    scope(&mut || result = call.take().map(|call| call()));
    result.expect("a scope must call its argument exactly once")
}

pub(super) struct Scoped {
    pub system: Arc<dyn Behaviour>,
    pub scope: Scope,
}

/// Implements methods by calling those of the inner system inside the scope.
macro_rules! in_scope {
    ($(fn $name:ident($($argument:ident: $type:ty),*) -> $result:ty;)*) => {$(
        fn $name(&self, $($argument: $type),*) -> $result {
            in_scope(Some(&self.scope), || self.system.$name($($argument),*))
        }
    )*};
}

impl Behaviour for Scoped {
    fn without_reduction(&self) -> Arc<dyn Behaviour> {
        Arc::new(Scoped { system: self.system.without_reduction(), scope: self.scope.clone() })
    }

    fn with_delayed_self_messages(&self) -> Arc<dyn Behaviour> {
        Arc::new(Scoped { system: self.system.with_delayed_self_messages(), scope: self.scope.clone() })
    }

    #[cfg(feature = "runtime")]
    fn of_any_actors(&self) -> crate::system::System<super::AnyActor, Value> {
        self.system.of_any_actors()
    }

    #[cfg(feature = "runtime")]
    fn scope(&self) -> Option<Scope> {
        let (outer, inner) = (self.scope.clone(), self.system.scope());
        Some(Arc::new(move |call| outer(&mut || in_scope(inner.as_ref(), &mut *call))))
    }

    in_scope! {
        fn rules() -> &Rules;
        fn assumptions() -> Vec<String>;
        fn unborn() -> Value;
        fn first_history() -> Value;
        fn standing(process: &Value) -> Standing;
        fn ends(envelope: &Value) -> (Id, Id);
        fn offers(id: usize, process: &Value) -> Vec<(Value, Sort)>;
        fn react(id: usize, process: &Value, cause: Cause<&Value, &Value>) -> Vec<Outcome<Value, Value, Value>>;
        fn timers_set(id: usize, process: &Value, cause: Cause<&Value, &Value>) -> Vec<(String, Range<Duration>)>;
        fn tick(process: &Value, tick: Tick) -> Value;
        fn nothing_seen() -> Value;
        fn observe(history: &Value, seen: &Value) -> Option<Value>;
        fn lies(liar: usize, history: &Value) -> Vec<Value>;
        fn claims() -> Vec<Claimed>;
        fn cuts() -> Vec<Reads>;
        fn holds(condition: usize, state: Seen<'_>) -> bool;
        fn reduction() -> Reduced<'_>;
        fn rename(item: Item<Value>, to: &Renaming) -> Value;
        fn different_scripts() -> Option<(usize, usize)>;
        fn normalize(state: Untyped) -> Untyped;
        fn process_in_words(process: &Value) -> ProcessInWords;
        fn envelope_in_words(envelope: &Value) -> EnvelopeInWords;
        fn local_in_words(local: &Value) -> LocalInWords;
        fn seen_in_words(seen: &Value) -> Vec<Mark>;
        fn local_kind(local: &Value) -> Local<(), (), ()>;
    }
}
