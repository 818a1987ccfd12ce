//! Simulation of type-erased systems.

use super::{Simulation, Unsimulated};
use crate::system::{AnyActor, AnyData, AnySystem};

impl AnySystem {
    /// Returns a simulation of this system.
    ///
    /// # Errors
    ///
    /// Returns an error if the system uses a feature that the simulation does not support, or its settings conflict.
    pub fn simulation(&self) -> Result<Simulation<AnyActor, AnyData>, Unsimulated> {
        Simulation::new(self.system.of_any_actors())
    }
}
