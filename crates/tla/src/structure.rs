//! Finds expressions that SANY refuses or groups differently. The syntax tree has no parentheses, so this reads tokens.

use crate::precedence::Operator;
use crate::refusal;
use tla_syntax::Result;
use tla_syntax::token::{Kw, Op, Tok, Token};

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
    /// The operators whose right operands have not ended.
    pending: Vec<Operator>,
    /// Whether the next `=` ends the path of an `EXCEPT`.
    is_in_path: bool,
    /// The number of `CASE` expressions that a `[]` could continue.
    open_cases: usize,
}

struct Scanner<'a> {
    tokens: &'a [Token],
    /// Never empty.
    levels: Vec<Level>,
    expects_operand: bool,
    factors: Vec<usize>,
}

/// Checks the tokens of a module without proofs. Returns the index of each `\X` that adds a third or later set to a
/// product.
pub fn check(tokens: &[Token]) -> Result<Vec<usize>> {
    let mut scanner = Scanner { tokens, levels: Vec::new(), expects_operand: true, factors: Vec::new() };
    scanner.open(Enclosure::Brackets);
    (0..tokens.len()).try_for_each(|index| scanner.scan(index))?;
    Ok(scanner.factors)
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

    fn open(&mut self, enclosure: Enclosure) {
        self.levels.push(Level { enclosure, pending: Vec::new(), is_in_path: false, open_cases: 0 });
        self.expects_operand = true;
    }

    fn close(&mut self) {
        self.end_lists();
        self.levels.truncate((self.levels.len() - 1).max(1));
    }

    fn end_lists(&mut self) {
        while let Enclosure::List(..) = self.level().enclosure {
            self.levels.pop();
        }
    }

    /// Starts an expression that shares no operand with the earlier operators of this level.
    fn separate(&mut self) {
        self.level().pending.clear();
        self.expects_operand = true;
    }

    fn scan(&mut self, index: usize) -> Result<()> {
        let token = &self.tokens[index];
        while let Enclosure::List(bullet, column) = self.level().enclosure
            && token.col <= column
        {
            if token.col == column && token.tok == Tok::Op(bullet) {
                self.separate();
                self.level().open_cases = 0;
                return Ok(());
            }
            if token.tok == Tok::Op(Op::Always) && self.level().open_cases > 0 {
                return Err(refusal(token, "the CASE in the list before this `[]` needs parentheses"));
            }
            self.levels.pop();
        }
        if let Some(prefix) = Operator::prefix(&token.tok).filter(|_| self.expects_operand) {
            self.level().pending.push(prefix);
            return Ok(());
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
            Tok::Colon => self.colon(index)?,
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
            Tok::Op(op) if *op != Op::Always => self.infix(*op, index)?,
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
        Ok(())
    }

    fn infix(&mut self, op: Op, index: usize) -> Result<()> {
        let token = &self.tokens[index];
        self.expects_operand = true;
        let Some(next) = Operator::infix(op) else { return Ok(()) };
        let pending = &mut self.levels.last_mut().expect("the module is a level").pending;
        while let Some(previous) = pending.last() {
            match previous.binds_before(next) {
                Some(true) => drop(pending.pop()),
                Some(false) => break,
                None if (previous.op, op) == (Op::Cartesian, Op::Cartesian) => {
                    self.factors.push(index);
                    pending.pop();
                }
                None => {
                    let (first, second) = (previous.op.symbol(), op.symbol());
                    return Err(refusal(token, format!("`{first}` followed by `{second}` needs parentheses")));
                }
            }
        }
        pending.push(next);
        Ok(())
    }

    fn colon(&mut self, index: usize) -> Result<()> {
        self.end_lists();
        match self.level().enclosure {
            Enclosure::Binder => self.close(),
            Enclosure::Brace(first) => {
                // `tla-syntax` ignores the parentheses, and reads the filter `{x \in S : …}`.
                let head = Vec::from_iter(self.tokens[first..index].iter().map(|token| &token.tok));
                let bare = Vec::from_iter(head.iter().copied().filter(|t| !matches!(t, Tok::LParen | Tok::RParen)));
                let is_outermost = self.level().pending.first().is_none_or(|outermost| outermost.op == Op::In);
                if is_outermost && starts_with_binding(&bare) && !starts_with_binding(&head) {
                    let message = r"a set of the form {(x \in S) : …} is not supported; write {~(x \notin S) : …}";
                    return Err(refusal(&self.tokens[first], message));
                }
                self.level().enclosure = Enclosure::Brackets;
            }
            Enclosure::Brackets | Enclosure::List(..) => {}
        }
        self.separate();
        Ok(())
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
