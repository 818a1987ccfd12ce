//! Reads TLA+ modules for the prover and for conformance checks, and evaluates them. This is not a stable interface.
//!
//! `tla-syntax` reads some texts differently than SANY, the parser of TLC. A proof or a conformance check would then be
//! about another specification than the one that TLC checks. Such a text is rewritten or refused here.

mod error;
pub mod evaluate;
mod layout;
pub mod modules;
mod precedence;
mod stack;
mod standard;
mod structure;
#[cfg(test)]
mod tests;
mod text;
mod units;

pub use error::{Error, Place};
pub use stack::on_large_stack;

use structure::Findings;
use text::Text;
use tla_syntax::token::{Op, Tok, Token};
use tla_syntax::{Module, Result};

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

/// Parses a module. Its syntax tree may be so deep that it must be used and dropped [on a large stack](on_large_stack).
///
/// # Errors
///
/// Fails on a syntax error, on a text that SANY may read differently, and on an expression that is too deep.
pub fn parse(source: &str) -> Result<Parsed> {
    on_large_stack(|| parse_on_this_stack(source))
}

fn parse_on_this_stack(source: &str) -> Result<Parsed> {
    let mut text = Text::new(source);
    let tokens = text.tokens()?;
    let tokens = units::without_proofs(&mut text, &tokens);
    let Findings { factors, ambiguity } = structure::check(&tokens)?;
    let mut replacements = layout::Replacements::new();
    let mut wide_product = None;
    if let Some(first) = factors.first() {
        // `tla-syntax` reads `A \X B \X C` as `(A \X B) \X C`. It gives these operators the precedence of `\X`.
        let is_unused = |symbol: &&str| !tokens.iter().any(|token| units::spells(token, symbol));
        let Some(symbol) = ["%%", "--"].into_iter().find(is_unused) else {
            let message = r"`\X` of three sets is not supported in a module that uses `%%` and `--`";
            return Err(refusal(&tokens[*first], message));
        };
        replacements.extend(factors.iter().map(|factor| (*factor, symbol.to_string())));
        wide_product = Some(Token { tok: Tok::Op(Op::User(symbol)), ..tokens[*first] });
    }
    let module = layout::parse(&tokens, replacements).map_err(|error| with_advice(error, &tokens))?;
    // A syntax error is reported first, because it can look like an ambiguity.
    if let Some(ambiguity) = ambiguity {
        return Err(ambiguity);
    }
    Ok(Parsed { text: text.into_string(), tokens, module, wide_product })
}

/// Explains a syntax error at an infix operator that is applied like a named one, as in `<(1, 2)`.
fn with_advice(mut error: tla_syntax::Error, tokens: &[Token]) -> tla_syntax::Error {
    let mut rest = tokens.iter().skip_while(|token| (token.line, token.col) != (error.line, error.col));
    if let (Some(Token { tok: Tok::Op(operator), .. }), Some(Token { tok: Tok::LParen, .. })) =
        (rest.next(), rest.next())
        && operator.infix_prec().is_some()
    {
        let symbol = operator.symbol();
        error.message += &format!("; the prefix form `{symbol}(a, b)` is not supported, so write `a {symbol} b`");
    }
    error
}

impl Parsed {
    /// Returns the operator that adds a further set to a product.
    fn further_factor(&self) -> Option<Op> {
        if let Tok::Op(operator) = self.wide_product.as_ref()?.tok { Some(operator) } else { None }
    }
}

fn refusal(token: &Token, message: impl Into<String>) -> tla_syntax::Error {
    tla_syntax::Error::parse(message, token.line, token.col)
}
