//! How the operator brings back a node that has lost its data. Each handle has its own way.

/// What to do with a node whose directory is gone.
#[derive(Clone, Copy, Debug)]
pub(in crate::runtime) struct Remedy(pub &'static str);

impl Remedy {
    /// For an algorithm whose membership the runtime does not manage.
    pub const NONE: Remedy = Remedy("leave it down, because it would break promises that it has forgotten");

    /// For a node that has promised nothing.
    pub const EMPTY_DIRECTORY: Remedy = Remedy("start it on an empty directory");

    /// Appends the advice to the evidence of a loss.
    pub fn after(self, evidence: &str) -> String {
        format!("{evidence}; start it on its current directory if that still exists, or else {}", self.0)
    }
}
