//! The known defects of the runtime. An ordinary run avoids them, and a repair deletes its variant.

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Defect {
}
