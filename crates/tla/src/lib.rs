//! Reads TLA+ modules for the prover and for conformance checks, and evaluates them. This is not a stable interface.
//!
//! `tla-syntax` reads some texts differently than SANY, the parser of TLC. A proof or a conformance check would then be
//! about another specification than the one that TLC checks. Such a text is rewritten or refused here.

mod error;
pub mod evaluate;
pub mod modules;
mod precedence;
mod standard;
mod structure;
#[cfg(test)]
mod tests;
mod units;

pub use error::{Error, Place};

use tla_syntax::token::{Op, Tok, Token};
use tla_syntax::{Module, Result};

/// SANY advances to the next multiple of this many columns at a tab.
const TAB_WIDTH: usize = 8;

/// A module that `tla-syntax` reads as SANY does.
#[non_exhaustive]
pub struct Parsed {
    /// The source, with line feeds as line ends and without tabs, theorems and proofs.
    pub text: String,
    /// The tokens of `text`.
    pub tokens: Vec<Token>,
    /// The syntax tree.
    pub module: Module,
    /// The first `\X` that adds a third set to a product, with the operator that stands for each such one in the tree.
    pub wide_product: Option<Token>,
}

/// Parses a module.
///
/// # Errors
///
/// Fails on a syntax error, and on a text that SANY may read differently.
pub fn parse(source: &str) -> Result<Parsed> {
    let source = source.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
    check_characters(&source)?;
    let text = expand_tabs(&source);
    let text = units::without_proofs(&text, &tla_syntax::lex(&text)?);
    let (mut module, tokens) = (tla_syntax::parse_module(&text)?, tla_syntax::lex(&text)?);
    let (factors, mut wide_product) = (structure::check(&tokens)?, None);
    if let Some(first) = factors.first() {
        // `tla-syntax` reads `A \X B \X C` as `(A \X B) \X C`. It gives these operators the precedence of `\X`.
        let is_unused = |symbol: &&str| !tokens.iter().any(|token| units::spells(token, symbol));
        let Some(symbol) = ["%%", "--"].into_iter().find(is_unused) else {
            return Err(refusal(first, r"`\X` of three sets is not supported in a module that uses `%%` and `--`"));
        };
        module = tla_syntax::parse_module(&replace_factors(&text, &factors, symbol))?;
        wide_product = Some(Token { tok: Tok::Op(Op::User(symbol)), ..**first });
    }
    Ok(Parsed { text, tokens, module, wide_product })
}

impl Parsed {
    /// Returns the operator that adds a further set to a product.
    fn further_factor(&self) -> Option<Op> {
        if let Tok::Op(operator) = self.wide_product.as_ref()?.tok { Some(operator) } else { None }
    }
}

/// Replaces each of these `\X` or `\times` by `symbol`. All columns stay the same.
fn replace_factors(text: &str, factors: &[&Token], symbol: &str) -> String {
    let mut lines = Vec::from_iter(text.split('\n').map(str::to_string));
    for factor in factors {
        let line = &mut lines[factor.line as usize - 1];
        let start: usize = line.chars().take(factor.col as usize - 1).map(char::len_utf8).sum();
        let width = if line[start..].starts_with(r"\X") { r"\X".len() } else { r"\times".len() };
        line.replace_range(start..start + width, &format!("{symbol:width$}"));
    }
    lines.join("\n")
}

fn refusal(token: &Token, message: impl Into<String>) -> tla_syntax::Error {
    tla_syntax::Error::parse(message, token.line, token.col)
}

/// Refuses strings and bullets whose meaning the tokens do not show.
fn check_characters(source: &str) -> Result<()> {
    let lines: Vec<_> = source.split('\n').collect();
    let tokens = tla_syntax::lex(source)?;
    for (previous, token) in tokens.iter().zip(&tokens[1..]) {
        let mut characters = lines[token.line as usize - 1].chars();
        let is_after_ascii = characters.by_ref().take(token.col as usize - 1).filter(|c| !c.is_ascii()).count() == 0;
        let is_bullet = previous.line < token.line || !structure::ends_operand(&previous.tok);
        match token.tok {
            Tok::Str(_) => check_string(characters.skip(1)).map_err(|message| refusal(token, message))?,
            Tok::Op(Op::And | Op::Or) if is_bullet && !is_after_ascii => {
                let message =
                    "this bullet follows non-ASCII text, so its column depends on the encoding; move the text";
                return Err(refusal(token, message));
            }
            _ => {}
        }
    }
    Ok(())
}

/// `characters` starts after the opening quote.
fn check_string(mut characters: impl Iterator<Item = char>) -> std::result::Result<(), String> {
    loop {
        match characters.next() {
            None | Some('"') => return Ok(()),
            Some('\t') => return Err(r"a tab in a string is not supported; write \t".into()),
            Some('\\') if !characters.next().is_some_and(|escaped| r#""\nt"#.contains(escaped)) => {
                return Err(r#"only the escapes \", \\, \n and \t are supported in a string"#.into());
            }
            Some(_) => {}
        }
    }
}

fn expand_tabs(source: &str) -> String {
    let (mut text, mut column) = (String::with_capacity(source.len()), 0);
    for character in source.chars() {
        let (written, count) = if character == '\t' { (' ', TAB_WIDTH - column % TAB_WIDTH) } else { (character, 1) };
        text.extend(std::iter::repeat_n(written, count));
        column = if character == '\n' { 0 } else { column + count };
    }
    text
}
