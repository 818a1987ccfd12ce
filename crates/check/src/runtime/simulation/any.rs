//! Simulation of type-erased systems.

use super::{Simulation, Unsimulated};
use crate::system::{AnyActor, AnyData, AnySystem};

impl AnySystem {
    /// Returns a simulation of this system.
    ///
    /// # Errors
    ///
    /// Returns an error if the system's settings conflict.
    pub fn simulation(&self) -> Result<Simulation<AnyActor, AnyData>, Unsimulated> {
        let simulation = Simulation::new(self.system.of_any_actors())?;
        Ok(Simulation { original: Some(self.system.clone()), scope: self.system.scope(), ..simulation })
    }
}
