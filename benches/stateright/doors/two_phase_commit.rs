/// Explores two-phase commit with `managers` resource managers, using one of stateright's checkers.
pub fn explore(managers: usize, checker: crate::Explorer) -> crate::Found {
    crate::explore_with_stateright(TwoPhaseSys { rms: 0..managers }, checker)
}

/// Explores the same model with `check_model`, on one thread.
pub fn check_model(managers: usize) -> crate::Found {
    synod::check::check_model(&TwoPhaseSys { rms: 0..managers }).threads(1).run().into()
}
