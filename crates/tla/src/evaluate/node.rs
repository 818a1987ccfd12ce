//! Expressions whose names are resolved.

use crate::error::Error;
use tla_syntax::Expr;

/// Associative standard operators of which a whole chain is one node. Long tables then need neither a deep recursion
/// nor a copy of the result for each row.
pub const CHAINED: [&str; 5] = ["/\\", "\\/", "\\cup", "@@", "\\o"];

pub struct Node<'m> {
    pub kind: Kind<'m>,
    pub source: &'m Expr,
    /// The index of the declaration that contains it.
    pub within: usize,
}

#[derive(Clone, Copy)]
pub enum Name {
    /// The index of a declaration.
    Global(usize),
    /// A slot in the frame that is `depth` frames above the innermost one.
    Local { depth: usize, slot: usize },
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Binder {
    Forall,
    Exists,
    Choose,
    Filter,
    Map,
    Function,
}

/// `x \in S`, or `<<x, y>> \in S`.
pub struct Bound<'m> {
    pub set: Node<'m>,
    /// The number of names, if they form a tuple.
    pub tuple: Option<usize>,
}

pub enum Kind<'m> {
    /// The index of a literal.
    Literal(usize),
    Variable(usize),
    /// If there are arguments, they are a frame. An argument that is an operator is compiled as the body of a `LAMBDA`.
    Call(Name, Vec<Node<'m>>),
    /// An operator of the language or of a standard module. `\X` and the [chained](CHAINED) ones have any number
    /// of operands.
    Standard(&'static str, Vec<Node<'m>>),
    /// The definitions are a frame.
    Let(Vec<Node<'m>>, Box<Node<'m>>),
    /// The bound names are a frame of the body.
    Bind(Binder, Vec<Bound<'m>>, Box<Node<'m>>),
    /// `CASE` or `IF`: guards with their results.
    Case(Vec<[Node<'m>; 2]>),
    Prime(Box<Node<'m>>),
    /// A function and its argument.
    Apply(Box<[Node<'m>; 2]>),
    Tuple(Vec<Node<'m>>),
    Set(Vec<Node<'m>>),
    /// The index of the literal that is the tuple of the sorted names, and the fields in that order.
    Record(usize, Vec<Node<'m>>),
    Records(usize, Vec<Node<'m>>),
    /// `[S -> T]`.
    Functions(Box<[Node<'m>; 2]>),
    /// Each update has a path and a value, for which `@` is a frame.
    Except(Box<Node<'m>>, Vec<(Vec<Node<'m>>, Node<'m>)>),
    /// Valid TLA+ that is an error only if it is evaluated.
    Unsupported(Error),
}
