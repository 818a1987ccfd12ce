//! Reads TLA+ modules for the prover and for conformance checks. This is not a stable interface.
//!
//! `tla-syntax` reads some texts differently than SANY, the parser of TLC. A proof or a conformance check would then be
//! about another specification than the one that TLC checks. Such a text is rewritten or refused here.

mod precedence;
mod structure;
#[cfg(test)]
mod tests;

use tla_syntax::token::{Op, Tok, Token};
use tla_syntax::{Error, Module, Result, Unit};

/// SANY advances to the next multiple of this many columns at a tab.
const TAB_WIDTH: usize = 8;

/// A module that `tla-syntax` reads as SANY does.
#[non_exhaustive]
pub struct Parsed {
    /// The source, with line feeds as line ends and without tabs. Give only this text to another reader.
    pub text: String,
    /// The tokens of `text`.
    pub tokens: Vec<Token>,
    /// The syntax tree.
    pub module: Module,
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
    let (module, tokens) = (tla_syntax::parse_module(&text)?, tla_syntax::lex(&text)?);
    structure::check(&tokens)?;
    Ok(Parsed { text, tokens, module })
}

impl Parsed {
    /// Checks that this module uses no name that is `LOCAL` to `other`. The evaluator would take that definition.
    ///
    /// # Errors
    ///
    /// Fails at the first use of such a name.
    pub fn check_locals_of(&self, other: &Module) -> Result<()> {
        let is_hidden = |name: &str| {
            other.units.iter().any(|unit| matches!(unit, Unit::Def(def) if def.local && def.name == name))
                && self.module.definition(name).is_none()
        };
        for window in self.tokens.windows(3) {
            let name = match (&window[0].tok, &window[1].tok, &window[2].tok) {
                (Tok::Dot, ..) | (.., Tok::MapsTo) => continue,
                (_, Tok::Ident(name), _) => name,
                (_, Tok::Op(operator), _) => operator.symbol(),
                _ => continue,
            };
            if is_hidden(name) {
                let message =
                    format!("`{name}` is also a LOCAL definition of {}, which is not supported; rename it", other.name);
                return Err(refusal(&window[1], message));
            }
        }
        Ok(())
    }
}

fn refusal(token: &Token, message: impl Into<String>) -> Error {
    Error::parse(message, token.line, token.col)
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
