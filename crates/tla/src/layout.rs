//! Parses tokens. `tla-syntax` parses only text, so they are written out in a form that it reads as SANY reads them.
//!
//! The meaning of bullets depends on their columns, so nothing can be inserted into a line. Instead, all columns are
//! scaled by one factor. That keeps the alignment, and leaves room for a space and parentheses beside each token.

use crate::stack::depth_limit;
use crate::structure::{ends_operand, is_subscript};
use std::collections::BTreeMap;
use tla_syntax::token::{Tok, Token};
use tla_syntax::{Module, Result};

const SCALE: usize = 4;

/// The texts that are written instead of some tokens, by their indices.
pub type Replacements = BTreeMap<usize, String>;

/// Parses a module without proofs.
pub fn parse(tokens: &[Token], mut replacements: Replacements) -> Result<Module> {
    enclose_false_actions(tokens, &mut replacements);
    enclose_fairness_subscripts(tokens, &mut replacements);
    tla_syntax::parse_module_bounded(&write(tokens, replacements), depth_limit()).map_err(|mut error| {
        error.col = (error.col - 1) / SCALE as u32 + 1;
        error
    })
}

/// Puts parentheses around `[…]` or `<<…>>` before a definition of `_Name`, which would be taken for a subscript.
fn enclose_false_actions(tokens: &[Token], replacements: &mut Replacements) {
    let mut open = Vec::new();
    for (index, pair) in tokens.windows(2).enumerate() {
        match pair[0].tok {
            Tok::LBrack | Tok::LTup => open.push(index),
            Tok::RBrack | Tok::RTup => {
                let Some(start) = open.pop() else { continue };
                let is_application = tokens[..start].last().is_some_and(|previous| {
                    ends_operand(&previous.tok) || matches!(previous.tok, Tok::Op(operator) if operator.is_postfix())
                });
                let has_underscore = matches!(&pair[1].tok, Tok::Ident(name) if name.starts_with('_'));
                if has_underscore && !is_subscript(&pair[0], &pair[1]) && !is_application {
                    replacements.insert(start, format!("({}", spelling(&tokens[start].tok)));
                    replacements.insert(index, format!("{})", spelling(&pair[0].tok)));
                }
            }
            _ => {}
        }
    }
}

/// Writes `WF_I!vars(A)` as `WF_<<I!vars>>(A)`, and likewise `WF_ vars(A)` and `WF_(vars)(A)`. Otherwise the action
/// would be taken for an argument of the subscript.
fn enclose_fairness_subscripts(tokens: &[Token], replacements: &mut Replacements) {
    for (index, token) in tokens.iter().enumerate() {
        let Tok::Fair { strong, subscript } = &token.tok else { continue };
        let rest = &tokens[index + 1..];
        let length = match rest.first_chunk().map(|tokens| tokens.each_ref().map(|token| &token.tok)) {
            Some([Tok::LParen, Tok::Ident(_), Tok::RParen]) if subscript.is_empty() => 3,
            _ => rest.iter().take_while(|token| matches!(token.tok, Tok::Ident(_) | Tok::Bang)).count(),
        };
        if length > 0 {
            replacements.insert(index, format!("{}<<{subscript}", fairness(*strong)));
            replacements.insert(index + length, format!("{}>>", spelling(&tokens[index + length].tok)));
        }
    }
}

fn write(tokens: &[Token], mut replacements: Replacements) -> String {
    let mut text = String::new();
    let mut line = 1;
    let mut column = 0;
    for (index, token) in tokens.iter().enumerate() {
        if line < token.line {
            text.extend(std::iter::repeat_n('\n', (token.line - line) as usize));
            line = token.line;
            column = 0;
        }
        let start = (token.col as usize - 1) * SCALE;
        let written = replacements.remove(&index).unwrap_or_else(|| spelling(&token.tok));
        text.extend(std::iter::repeat_n(' ', start.saturating_sub(column)));
        text.push_str(&written);
        column = start.max(column) + width(&written);
    }
    text
}

/// Returns the number of columns that `tla-syntax` counts for a token. It miscounts a name that starts with a digit.
fn width(written: &str) -> usize {
    let lexed = written.starts_with(|first: char| first.is_ascii_digit()).then(|| tla_syntax::lex(written).ok()?.pop());
    lexed.flatten().map_or_else(|| written.chars().count(), |end| end.col as usize - 1)
}

fn fairness(is_strong: bool) -> &'static str {
    if is_strong { "SF_" } else { "WF_" }
}

fn spelling(token: &Tok) -> String {
    let fixed = match token {
        Tok::Ident(text) | Tok::Decimal(text) => text,
        Tok::Num(number) => return number.to_string(),
        Tok::Str(text) => {
            return format!("\"{}\"", text.replace('\\', r"\\").replace('"', r#"\""#).replace('\n', r"\n"));
        }
        Tok::Fair { strong, subscript } => return format!("{}{subscript}", fairness(*strong)),
        Tok::Kw(keyword) => keyword.text().expect("proofs have been removed"),
        Tok::Op(operator) => operator.symbol(),
        Tok::ModuleEnd => "====",
        Tok::Separator => "----",
        Tok::DefEq => "==",
        Tok::LParen => "(",
        Tok::RParen => ")",
        Tok::LBrack => "[",
        Tok::RBrack => "]",
        Tok::LBrace => "{",
        Tok::RBrace => "}",
        Tok::LTup => "<<",
        Tok::RTup => ">>",
        Tok::Comma => ",",
        Tok::Colon => ":",
        Tok::ColonColon => "::",
        Tok::Dot => ".",
        Tok::Bang => "!",
        Tok::At => "@",
        Tok::Underscore => "_",
        Tok::Prime => "'",
        Tok::MapsTo => "|->",
        Tok::Arrow => "->",
        Tok::Gets => "<-",
        Tok::Eof => "",
    };
    fixed.to_string()
}
