use synod::event::{Data, Module};
use synod::system::{System, View};
use synod_testkit::conformance::Conformance;
pub(crate) fn conformance_to<A: Module, H: Data>(name: &'static str, _source: &'static str, run: &'static str, system: System<A, H>,
    map: impl Fn(View<'_, A, H>) -> tla_eval::State + Send + Sync + 'static) -> Conformance { Conformance::new(name, run, system, map) }
