//! The precedence of operators, in SANY and in `tla-syntax`.

use tla_syntax::token::{Kw, Op, Tok};

/// An operator, with its precedence in both parsers.
#[derive(Clone, Copy)]
pub struct Operator {
    pub op: Op,
    is_prefix: bool,
    /// SANY's range of precedence. Operators whose ranges overlap need parentheses.
    range: (u8, u8),
    /// The lowest precedence of an infix operator that `tla-syntax` includes in this operator's right operand.
    includes: u8,
}

/// The operators that may be repeated without parentheses. `\X` is left out: `tla-syntax` would read nested pairs.
const ASSOCIATIVE: &[&str] = &[
    "/\\",
    "\\/",
    "\\cdot",
    "@@",
    "\\cap",
    "\\cup",
    "##",
    "$",
    "$$",
    "??",
    "\\sqcap",
    "\\sqcup",
    "\\uplus",
    "+",
    "++",
    "(+)",
    "\\oplus",
    "%%",
    "|",
    "||",
    "-",
    "--",
    "(-)",
    "\\ominus",
    "&",
    "&&",
    "(.)",
    "\\odot",
    "(\\X)",
    "\\otimes",
    "*",
    "**",
    "\\bigcirc",
    "\\bullet",
    "\\o",
    "\\star",
];

impl Operator {
    pub fn prefix(token: &Tok) -> Option<Self> {
        let (op, range, includes) = match token {
            Tok::Op(Op::Not) => (Op::Not, (4, 4), 5),
            Tok::Op(op @ (Op::Always | Op::Eventually)) => (*op, (4, 15), 5),
            Tok::Kw(Kw::Enabled) => (Op::Enabled, (4, 15), 5),
            Tok::Kw(Kw::Unchanged) => (Op::Unchanged, (4, 15), 5),
            Tok::Kw(Kw::Subset) => (Op::Subset, (10, 13), 9),
            Tok::Kw(Kw::Union) => (Op::BigUnion, (10, 13), 9),
            Tok::Kw(Kw::Domain) => (Op::Domain, (10, 13), 9),
            Tok::Op(Op::Minus) => (Op::Minus, (12, 12), 11),
            _ => return None,
        };
        Some(Self { op, is_prefix: true, range, includes })
    }

    pub fn infix(op: Op) -> Option<Self> {
        let includes = op.infix_prec()? + u8::from(!op.is_right_assoc());
        let range = match op.symbol() {
            "=>" => (1, 1),
            "<=>" | "~>" | "-+->" => (2, 2),
            "/\\" | "\\/" => (3, 3),
            "\\cdot" => (5, 14),
            "@@" => (6, 6),
            ":>" | "<:" => (7, 7),
            "\\" | "\\cap" | "\\cup" => (8, 8),
            ".." | "..." => (9, 9),
            "!!" | "##" | "$" | "$$" | "??" | "\\sqcap" | "\\sqcup" | "\\uplus" => (9, 13),
            "\\wr" => (9, 14),
            "+" | "++" | "(+)" | "\\oplus" => (10, 10),
            "%" | "%%" | "\\mod" | "|" | "||" => (10, 11),
            "\\X" => (10, 13),
            "-" | "--" | "(-)" | "\\ominus" => (11, 11),
            "^" | "^^" => (14, 14),
            _ if op.infix_prec()? == 5 => (5, 5),
            _ => (13, 13),
        };
        Some(Self { op, is_prefix: false, range, includes })
    }

    /// Returns whether the operand between this operator and the infix operator `next` belongs to this one, or `None`
    /// if SANY refuses the two or the parsers disagree.
    pub fn binds_before(self, next: Self) -> Option<bool> {
        let is_repeated = !self.is_prefix && self.op == next.op && ASSOCIATIVE.contains(&self.op.symbol());
        // SANY reads `a + (b - c)`, which has the same value.
        let is_sum = (self.op, next.op) == (Op::Plus, Op::Minus);
        let in_sany = self.range.0 > next.range.1 || is_repeated || is_sum;
        let is_accepted = in_sany || self.range.1 < next.range.0;
        (is_accepted && in_sany == (next.op.infix_prec()? < self.includes)).then_some(in_sany)
    }
}
