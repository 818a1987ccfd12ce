//! Finds expressions that SANY refuses or groups differently. The syntax tree has no parentheses, so this reads tokens.

use crate::precedence::Operator;
use crate::refusal;
use tla_syntax::Result;
use tla_syntax::token::{Kw, Op, Tok, Token};

const STANDARD_NAMES: [&str; 11] =
    ["Nat", "Int", "Seq", "Len", "Head", "Tail", "Append", "SubSeq", "SelectSeq", "Cardinality", "IsFiniteSet"];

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
}

struct Scanner<'a> {
    tokens: &'a [Token],
    /// Never empty.
    levels: Vec<Level>,
    expects_operand: bool,
}

/// Checks the tokens of a module that `tla-syntax` has parsed.
pub fn check(tokens: &[Token]) -> Result<()> {
    let mut scanner = Scanner { tokens, levels: Vec::new(), expects_operand: true };
    scanner.open(Enclosure::Brackets);
    let mut is_in_proof = false;
    for (index, token) in tokens.iter().enumerate() {
        let may_start_unit = token.col == 1 && matches!(token.tok, Tok::Ident(_) | Tok::Kw(_));
        is_in_proof = starts_proof(tokens, index) || is_in_proof && !may_start_unit;
        if is_in_proof {
            check_skipped(&tokens[..=index])?;
            scanner.levels.truncate(1);
            scanner.separate();
        } else {
            scanner.scan(index)?;
        }
    }
    Ok(())
}

/// Returns whether an operand may end with this token.
pub fn ends_operand(token: &Tok) -> bool {
    let is_literal = matches!(token, Tok::Num(_) | Tok::Decimal(_) | Tok::Str(_) | Tok::Kw(Kw::True | Kw::False));
    is_literal || is_closing(token) || matches!(token, Tok::Ident(_) | Tok::At | Tok::Fair { .. } | Tok::Prime)
}

fn is_closing(token: &Tok) -> bool {
    matches!(token, Tok::RParen | Tok::RBrack | Tok::RBrace | Tok::RTup)
}

/// Theorems and their proofs are never evaluated, and a step such as `<1>2` looks like two comparisons.
fn starts_proof(tokens: &[Token], index: usize) -> bool {
    let starts_line = index > 0 && tokens[index - 1].line < tokens[index].line;
    let is_step = matches!(&tokens[index..], [a, _, b, ..] if a.tok == Tok::Op(Op::Lt) && b.tok == Tok::Op(Op::Gt));
    starts_line && is_step || matches!(tokens[index].tok, Tok::Kw(Kw::Theorem | Kw::Proof))
}

/// `tla-syntax` skips what is indented after a proof. A name that is lost so is undefined, unless a standard module has
/// it too. This checks the last of the tokens.
fn check_skipped(tokens: &[Token]) -> Result<()> {
    let is_standard = |token: &Token| matches!(&token.tok, Tok::Ident(name) if STANDARD_NAMES.contains(&name.as_str()));
    let may_be_lost = match tokens {
        [.., before, last] if last.tok == Tok::Kw(Kw::Instance) => before.tok != Tok::DefEq,
        [head @ .., last] if last.tok == Tok::DefEq => match head {
            [.., close] if close.tok == Tok::RParen => {
                head.windows(2).rfind(|pair| pair[1].tok == Tok::LParen).is_some_and(|pair| is_standard(&pair[0]))
            }
            [.., a, op, _] if matches!((&a.tok, &op.tok), (Tok::Ident(_), Tok::Op(_))) => true,
            _ => head.last().is_some_and(is_standard),
        },
        _ => false,
    };
    match tokens.last() {
        Some(last) if may_be_lost => Err(refusal(last, "after a proof, this must start in the first column")),
        _ => Ok(()),
    }
}

impl Scanner<'_> {
    fn level(&mut self) -> &mut Level {
        self.levels.last_mut().expect("the module is a level")
    }

    fn open(&mut self, enclosure: Enclosure) {
        self.levels.push(Level { enclosure, pending: Vec::new(), is_in_path: false });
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
                return Ok(());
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
            Tok::Op(op) if *op != Op::Always => self.infix(*op, token)?,
            operand if ends_operand(operand) => {
                // A second name in a row starts a definition, unless it is a subscript.
                if !self.expects_operand && matches!(operand, Tok::Ident(name) if !name.starts_with('_')) {
                    self.separate();
                }
                self.expects_operand = false;
            }
            _ => self.separate(),
        }
        Ok(())
    }

    fn infix(&mut self, op: Op, token: &Token) -> Result<()> {
        self.expects_operand = true;
        let Some(next) = Operator::infix(op) else { return Ok(()) };
        let pending = &mut self.level().pending;
        while let Some(previous) = pending.last() {
            match previous.binds_before(next) {
                Some(true) => drop(pending.pop()),
                Some(false) => break,
                None if (previous.op, op) == (Op::Cartesian, Op::Cartesian) => {
                    let remedy = r"write {<<a, b, c>> : a \in A, b \in B, c \in C}";
                    return Err(refusal(token, format!("`\\X` of three sets is not supported; {remedy}")));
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
