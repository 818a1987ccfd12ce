//! What a group declares to its node.

use super::{Group, Log, Replicable};
use crate::declaration::{Declaration, Declarations};
use crate::event::processes;
use crate::link_model::Links;
use stateright::actor::Out;

impl<A: Replicable, L: Log<A>> Group<A, L> {
    pub(super) fn declare(&self, out: &mut Out<Self>) {
        // A change of the leader loses and repeats messages, so links below the group would not help the actor.
        let declarations = Declarations::of(&*self.actor, self.process);
        if let Some((algorithm, links)) = declarations.missing_links(Links::FAIR_LOSS) {
            Declaration::LacksLinks(algorithm, links).send(out);
        }
        // Each process is a setting of its own, so that more can be appended, such as the clients of a file system.
        for process in processes(self.layout.processes()) {
            let name = format!("layout of process {}", usize::from(process));
            Declaration::Setting(&name, &self.layout.describe(process)).send(out);
        }
    }
}
