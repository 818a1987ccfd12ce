//! Finds expressions that SANY refuses or groups differently. The syntax tree has no parentheses, so this reads tokens.
//!
//! It also measures the depth of expressions, before the parser builds a tree that is too deep to be dropped.

use crate::precedence::Operator;
use crate::refusal;
use crate::stack::depth_limit;
use std::mem;
use tla_syntax::token::{Kw, Op, Tok, Token};
use tla_syntax::{Error, Result};

/// The largest number of open brackets. The parser looks ahead to the end of each one.
const OPEN_MAX: usize = 1000;

/// What encloses a part of an expression.
#[derive(Clone, Copy, PartialEq)]
enum Enclosure {
    /// Brackets, `IF … ELSE`, `LET … IN`, or the module.
    Brackets,
    /// A brace, with the index of the next token.
    Brace(usize),
    /// The names and sets between a quantifier and its colon.
    Binder,
    /// A list of conjuncts or disjuncts, with the column of its bullets.
    List(Op, u32),
}

struct Level {
    enclosure: Enclosure,
    /// The operators whose right operands have not ended, each with the depth of its left operand.
    pending: Vec<(Operator, usize)>,
    /// The depth of the operand that is being read.
    operand_depth: usize,
    /// The depth of the expressions that have ended.
    depth: usize,
    /// Whether the next `=` ends the path of an `EXCEPT`.
    is_in_path: bool,
    /// The number of `CASE` expressions that a `[]` could continue.
    open_cases: usize,
}

impl Level {
    fn push(&mut self, operator: Operator) {
        self.pending.push((operator, mem::take(&mut self.operand_depth)));
    }

    /// Ends the right operand of the last pending operator.
    fn reduce(&mut self) {
        if let Some((_, left_depth)) = self.pending.pop() {
            self.operand_depth = self.operand_depth.max(left_depth) + 1;
        }
    }

    fn end_expression(&mut self) {
        while !self.pending.is_empty() {
            self.reduce();
        }
        self.depth = self.depth.max(mem::take(&mut self.operand_depth));
    }
}

#[derive(Default)]
pub struct Findings {
    /// The index of each `\X` that adds a third or later set to a product.
    pub factors: Vec<usize>,
    /// The first expression that SANY refuses or groups differently.
    pub ambiguity: Option<Error>,
}

struct Scanner<'a> {
    tokens: &'a [Token],
    /// Never empty.
    levels: Vec<Level>,
    expects_operand: bool,
    findings: Findings,
}

/// Checks the tokens of a module without proofs. Fails if an expression is too deep.
pub fn check(tokens: &[Token]) -> Result<Findings> {
    let mut scanner = Scanner { tokens, levels: Vec::new(), expects_operand: true, findings: Findings::default() };
    scanner.open(Enclosure::Brackets);
    for (index, token) in tokens.iter().enumerate() {
        scanner.scan(index);
        scanner.check_depth(token)?;
    }
    Ok(scanner.findings)
}

/// Returns whether an operand may end with this token.
pub fn ends_operand(token: &Tok) -> bool {
    let is_literal = matches!(token, Tok::Num(_) | Tok::Decimal(_) | Tok::Str(_) | Tok::Kw(Kw::True | Kw::False));
    is_literal || is_closing(token) || matches!(token, Tok::Ident(_) | Tok::At | Tok::Fair { .. } | Tok::Prime)
}

/// Returns whether `token` is the `_v` of `[A]_v` or `<<A>>_v`. After a space, it is a name.
pub fn is_subscript(previous: &Token, token: &Token) -> bool {
    let width = match previous.tok {
        Tok::RBrack => 1,
        Tok::RTup => 2,
        _ => return false,
    };
    let is_adjacent = token.line == previous.line && token.col == previous.col + width;
    is_adjacent && matches!(&token.tok, Tok::Ident(name) if name.starts_with('_'))
}

fn is_closing(token: &Tok) -> bool {
    matches!(token, Tok::RParen | Tok::RBrack | Tok::RBrace | Tok::RTup)
}

impl Scanner<'_> {
    fn level(&mut self) -> &mut Level {
        self.levels.last_mut().expect("the module is a level")
    }

    fn refuse(&mut self, token: &Token, message: impl Into<String>) {
        self.findings.ambiguity.get_or_insert_with(|| refusal(token, message));
    }

    /// The parser itself limits the depth of what follows an `ELSE`, an `IN` or a colon.
    fn check_depth(&mut self, token: &Token) -> Result<()> {
        // The module is a level too.
        if self.levels.len() > OPEN_MAX + 1 {
            return Err(refusal(token, format!("brackets and lists nest more than {OPEN_MAX} deep")));
        }
        let level = self.level();
        let left_depth = level.pending.last().map_or(0, |(_, depth)| *depth);
        let limit = depth_limit();
        if level.depth.max(level.operand_depth).max(left_depth) > limit {
            let message = format!("an expression is more than {limit} operators deep; split it into definitions");
            return Err(refusal(token, message));
        }
        Ok(())
    }

    fn open(&mut self, enclosure: Enclosure) {
        let pending = Vec::new();
        self.levels.push(Level { enclosure, pending, operand_depth: 0, depth: 0, is_in_path: false, open_cases: 0 });
        self.expects_operand = true;
    }

    /// Ends the innermost level, which becomes an operand or the arguments of one.
    fn pop(&mut self) {
        self.level().end_expression();
        let depth = self.level().depth;
        self.levels.truncate((self.levels.len() - 1).max(1));
        let outer = self.level();
        outer.operand_depth = outer.operand_depth.max(depth) + 1;
    }

    fn close(&mut self) {
        self.end_lists();
        self.pop();
    }

    fn end_lists(&mut self) {
        while let Enclosure::List(..) = self.level().enclosure {
            self.pop();
        }
    }

    /// Starts an expression that shares no operand with the earlier operators of this level.
    fn separate(&mut self) {
        self.level().end_expression();
        self.expects_operand = true;
    }

    fn scan(&mut self, index: usize) {
        let token = &self.tokens[index];
        while let Enclosure::List(bullet, column) = self.level().enclosure
            && token.col <= column
        {
            if token.col == column && token.tok == Tok::Op(bullet) {
                self.separate();
                self.level().open_cases = 0;
                self.level().depth += 1;
                return;
            }
            if token.tok == Tok::Op(Op::Always) && self.level().open_cases > 0 {
                self.refuse(token, "the CASE in the list before this `[]` needs parentheses");
            }
            self.pop();
        }
        if let Some(prefix) = Operator::prefix(&token.tok).filter(|_| self.expects_operand) {
            self.level().push(prefix);
            return;
        }
        if matches!(token.tok, Tok::Prime | Tok::Dot) || matches!(token.tok, Tok::Op(op) if op.is_postfix()) {
            self.level().operand_depth += 1;
        }
        match &token.tok {
            Tok::LParen | Tok::LBrack | Tok::LTup => self.open(Enclosure::Brackets),
            Tok::LBrace => self.open(Enclosure::Brace(index + 1)),
            closing if is_closing(closing) => {
                self.close();
                self.expects_operand = false;
            }
            Tok::Kw(Kw::If | Kw::Let) => {
                self.separate();
                self.open(Enclosure::Brackets);
            }
            Tok::Kw(Kw::Else | Kw::In) => {
                self.close();
                self.separate();
            }
            Tok::Kw(Kw::Choose | Kw::Lambda)
            | Tok::Op(Op::Forall | Op::Exists | Op::TemporalForall | Op::TemporalExists) => {
                self.open(Enclosure::Binder)
            }
            Tok::Kw(keyword @ (Kw::Case | Kw::Other)) => {
                let open = &mut self.level().open_cases;
                *open = if *keyword == Kw::Case { *open + 1 } else { open.saturating_sub(1) };
                self.separate();
            }
            Tok::Colon => self.colon(index),
            Tok::Comma | Tok::DefEq | Tok::MapsTo | Tok::Kw(Kw::Then | Kw::Except) => {
                self.end_lists();
                self.separate();
            }
            Tok::Bang if self.expects_operand => self.level().is_in_path = true,
            Tok::Bang | Tok::Dot | Tok::Underscore => self.expects_operand = true,
            Tok::Op(Op::Eq) if self.level().is_in_path => {
                self.level().is_in_path = false;
                self.separate();
            }
            Tok::Op(bullet @ (Op::And | Op::Or)) if self.expects_operand => {
                self.open(Enclosure::List(*bullet, token.col));
            }
            // An operator that is an argument or is being declared, or one that follows its operand.
            Tok::Op(op) if self.expects_operand || op.is_postfix() => self.expects_operand = false,
            Tok::Op(op) if *op != Op::Always => self.infix(*op, index),
            operand if ends_operand(operand) => {
                // A second name in a row starts a definition, unless it is a subscript.
                if !self.expects_operand
                    && matches!(operand, Tok::Ident(_))
                    && !is_subscript(&self.tokens[index - 1], token)
                {
                    self.separate();
                }
                self.expects_operand = false;
            }
            _ => self.separate(),
        }
    }

    fn infix(&mut self, op: Op, index: usize) {
        self.expects_operand = true;
        let Some(next) = Operator::infix(op) else { return };
        while let Some(&(previous, _)) = self.level().pending.last() {
            match previous.binds_before(next) {
                Some(true) => {}
                Some(false) => break,
                None if (previous.op, op) == (Op::Cartesian, Op::Cartesian) => self.findings.factors.push(index),
                None => {
                    let message = format!("`{}` followed by `{}` needs parentheses", previous.op.symbol(), op.symbol());
                    self.refuse(&self.tokens[index], message);
                }
            }
            self.level().reduce();
        }
        self.level().push(next);
    }

    fn colon(&mut self, index: usize) {
        self.end_lists();
        match self.level().enclosure {
            Enclosure::Binder => self.close(),
            Enclosure::Brace(first) => {
                // `tla-syntax` ignores the parentheses, and reads the filter `{x \in S : …}`.
                let head = Vec::from_iter(self.tokens[first..index].iter().map(|token| &token.tok));
                let bare = Vec::from_iter(head.iter().copied().filter(|t| !matches!(t, Tok::LParen | Tok::RParen)));
                let is_outermost = self.level().pending.first().is_none_or(|(outermost, _)| outermost.op == Op::In);
                if is_outermost && starts_with_binding(&bare) && !starts_with_binding(&head) {
                    let message = r"a set of the form {(x \in S) : …} is not supported; write {~(x \notin S) : …}";
                    self.refuse(&self.tokens[first], message);
                }
                self.level().enclosure = Enclosure::Brackets;
            }
            Enclosure::Brackets | Enclosure::List(..) => {}
        }
        self.separate();
    }
}

/// Returns whether the tokens start with `x \in` or `<<x, y>> \in`.
fn starts_with_binding(tokens: &[&Tok]) -> bool {
    let Some(end) = tokens.iter().position(|token| **token == Tok::Op(Op::In)) else { return false };
    match &tokens[..end] {
        [Tok::Ident(_)] => true,
        [Tok::LTup, names @ .., Tok::RTup] => names.iter().all(|token| matches!(token, Tok::Ident(_) | Tok::Comma)),
        _ => false,
    }
}
