/// Explores two-phase commit with `managers` resource managers, using one of stateright's checkers.
pub fn explore(managers: usize, checker: crate::Explorer) -> crate::Found {
    crate::explore_with_stateright(TwoPhaseSys { rms: 0..managers }, checker)
}
