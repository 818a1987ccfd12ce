//! The known defects of the runtime. An ordinary run avoids them, and a repair deletes its variant.

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Defect {
    /// Every replacement uses up one of 64 IDs.
    IdsRunOut,
    /// A restored cluster hands out tokens again that the old one has used.
    TokensRepeat,
    /// A dead holder keeps its lock while the replicas restart in turn.
    LockOutlivesRestarts,
}
