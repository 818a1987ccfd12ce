//! Replays the run that decides a property, because the search evaluated the property only on a representative.

use crate::check::interned::Interned;
use crate::check::refused::refuse_after;
use crate::check::source::{NumberedStep, Reduction, Source};
use crate::system::Kind;

/// Refuses the system if the last state of `run` decides the property only after a renaming, or only because dead
/// messages were hidden from it.
pub(in crate::check) fn confirm(source: &dyn Source, property: usize, run: &[NumberedStep]) {
    let (rules, conditions) = (source.rules(), source.conditions());
    let Some(kind) = conditions.properties.get(property) else { return };
    let decides = |mut cells: Interned<'_>| {
        let mut state = rules.initial(&mut cells);
        run.iter().for_each(|step| rules.perform(&mut cells, &mut state, step));
        source.holds(property, &state) == Ok(*kind == Kind::Sometimes)
    };
    let name = conditions.name(property);
    let why = if let Reduction::Symmetry(renames) = source.reduction()
        && !decides(Interned::new(source).reduced())
    {
        let processes = format!("the processes {:?} are not interchangeable", renames.groups());
        format!("{processes}: for a state and its renaming, {name} gives different results")
    } else if rules.dead.as_ref().is_some_and(|dead| dead.is_hidden) && !decides(Interned::new(source)) {
        format!("{name} gives a different result without the dead messages: remove .dead_messages")
    } else {
        return;
    };
    refuse_after(why, "after this run:", source.trace(run));
}
