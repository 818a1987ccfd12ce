//! Splits a text into tokens, at the places where SANY does.

use crate::{refusal, structure};
use std::ops::Range;
use tla_syntax::Result;
use tla_syntax::token::{Op, Tok, Token};

/// SANY advances to the next multiple of this many columns at a tab.
const TAB_WIDTH: usize = 8;
/// The length of the longest operator that starts with a backslash.
const OPERATOR_MAX: usize = r"\sqsubseteq".len();

/// A source text with one character for each column.
pub struct Text {
    /// Lines end with a line feed. A tab is followed by spaces up to the next tab stop.
    characters: Vec<char>,
    line_starts: Vec<usize>,
}

impl Text {
    pub fn new(source: &str) -> Self {
        let source = source.replace("\r\n", "\n").replace('\r', "\n");
        let mut characters = Vec::with_capacity(source.len());
        let mut line_starts = vec![0];
        for character in source.chars() {
            characters.push(character);
            if character == '\n' {
                line_starts.push(characters.len());
            } else if character == '\t' {
                let start = line_starts[line_starts.len() - 1];
                characters.resize(start + (characters.len() - start).next_multiple_of(TAB_WIDTH), ' ');
            }
        }
        Text { characters, line_starts }
    }

    fn offset(&self, token: &Token) -> usize {
        self.line_starts[token.line as usize - 1] + token.col as usize - 1
    }

    /// Returns the letters, digits and underscores with which a token starts.
    pub fn word(&self, token: &Token) -> String {
        word(&self.characters[self.offset(token)..]).iter().collect()
    }

    /// Replaces the text from the first token up to the second by spaces.
    pub fn erase(&mut self, tokens: Range<&Token>) {
        let range = self.offset(tokens.start)..self.offset(tokens.end);
        erase(&mut self.characters[range]);
    }

    /// Returns the text without tabs.
    pub fn into_string(self) -> String {
        self.characters.into_iter().map(|character| if character == '\t' { ' ' } else { character }).collect()
    }

    /// Returns the tokens from the module's header to its footer.
    pub fn tokens(&self) -> Result<Vec<Token>> {
        let mut tokens = tla_syntax::lex(&self.masked())?;
        for token in &mut tokens {
            let source = &self.characters[self.offset(token)..];
            match token.tok {
                Tok::Ident(_) => token.tok = Tok::Ident(self.word(token)),
                Tok::Comma if source[0] == '\\' => token.tok = Tok::Op(longest_operator(source).0),
                Tok::Str(_) => check_string(&source[1..]).map_err(|message| refusal(token, message))?,
                _ => {}
            }
        }
        self.check_bullets(&tokens)?;
        check_fields(&tokens)?;
        Ok(tokens)
    }

    /// Returns the text with placeholders of the same width for what the lexer of `tla-syntax` gets wrong.
    fn masked(&self) -> String {
        let mut masked = self.characters.clone();
        let mut offset = self.header();
        erase(&mut masked[..offset]);
        let mut open_comments = 0;
        while offset < masked.len() {
            let rest = &self.characters[offset..];
            offset += match rest {
                ['(', '*', ..] => {
                    open_comments += 1;
                    2
                }
                ['*', ')', ..] if open_comments > 0 => {
                    open_comments -= 1;
                    2
                }
                _ if open_comments > 0 => 1,
                ['\\', '*', ..] => rest.iter().take_while(|character| **character != '\n').count(),
                ['"', ..] => string_length(rest),
                ['/', '\\', ..] | ['\\', '/', ..] => 2,
                ['\\', 'b' | 'B', '0' | '1', ..] | ['\\', 'o' | 'O', '0'..='7', ..] => 1,
                ['\\', 'h' | 'H', digit, ..] if digit.is_ascii_hexdigit() => 1,
                // It would take all letters for the operator's name, also in `Server\S` or `x \inS`.
                ['\\', letter, ..] if letter.is_ascii_alphabetic() => {
                    let (_, length) = longest_operator(rest);
                    if rest.get(length).is_some_and(char::is_ascii_alphabetic) {
                        masked[offset..offset + length].fill(' ');
                        masked[offset] = ',';
                    }
                    length
                }
                // It would count the digits of a name such as `1aMessage` twice, and so misplace a later bullet.
                [digit, ..] if digit.is_ascii_digit() && !word(rest).iter().all(char::is_ascii_digit) => {
                    masked[offset] = 'x';
                    word(rest).len()
                }
                _ => word(rest).len().max(1),
            };
        }
        masked.into_iter().collect()
    }

    /// Returns the offset of the first `---- MODULE`, which need not start a line.
    fn header(&self) -> usize {
        let mut offset = 0;
        while offset < self.characters.len() {
            let rest = &self.characters[offset..];
            let dashes = rest.iter().take_while(|character| **character == '-').count();
            let after = rest[dashes..].iter().copied().skip_while(|character| character.is_whitespace());
            if dashes >= 4 && after.take("MODULE".len()).eq("MODULE".chars()) {
                return offset;
            }
            offset += dashes.max(1);
        }
        0
    }

    fn check_bullets(&self, tokens: &[Token]) -> Result<()> {
        let lines = self.characters.split(|character| *character == '\n');
        let ascii_columns = Vec::from_iter(lines.map(|line| line.iter().take_while(|it| it.is_ascii()).count()));
        for (previous, token) in tokens.iter().zip(&tokens[1..]) {
            let is_bullet = matches!(token.tok, Tok::Op(Op::And | Op::Or))
                && (previous.line < token.line || !structure::ends_operand(&previous.tok));
            if is_bullet && token.col as usize > ascii_columns[token.line as usize - 1] {
                let message =
                    "this bullet follows non-ASCII text, so its column depends on the encoding; move the text";
                return Err(refusal(token, message));
            }
        }
        Ok(())
    }
}

fn word(characters: &[char]) -> &[char] {
    let length = characters.iter().take_while(|it| it.is_ascii_alphanumeric() || **it == '_').count();
    &characters[..length]
}

fn erase(characters: &mut [char]) {
    characters.iter_mut().filter(|character| **character != '\n').for_each(|character| *character = ' ');
}

/// Returns the longest operator that starts at a backslash, and its length.
fn longest_operator(characters: &[char]) -> (Op, usize) {
    let letters = characters[1..].iter().take(OPERATOR_MAX - 1).take_while(|it| it.is_ascii_alphabetic()).count();
    for length in (2..=1 + letters).rev() {
        let tokens = tla_syntax::lex(&String::from_iter(&characters[..length])).unwrap_or_default();
        if let Some(Token { tok: Tok::Op(operator), .. }) = tokens.first() {
            return (*operator, length);
        }
    }
    (Op::SetMinus, 1)
}

/// Returns the length of a string with its quotes.
fn string_length(characters: &[char]) -> usize {
    let mut length = 1;
    loop {
        match characters.get(length) {
            None | Some('"' | '\n') => return length + 1,
            Some('\\') => length += 2,
            Some(_) => length += 1,
        }
    }
}

/// Refuses a string whose value the token does not show. `rest` starts after the opening quote.
fn check_string(mut rest: &[char]) -> std::result::Result<(), &'static str> {
    loop {
        rest = match rest {
            [] | ['"', ..] => return Ok(()),
            ['\t', ..] => return Err(r"a tab in a string is not supported; write \t"),
            ['\\', '"' | '\\' | 'n' | 't', after @ ..] => after,
            ['\\', ..] => return Err(r#"only the escapes \", \\, \n and \t are supported in a string"#),
            [_, after @ ..] => after,
        };
    }
}

/// Refuses a field such as `NEW`, which would be taken for the start of a proof.
fn check_fields(tokens: &[Token]) -> Result<()> {
    for window in tokens.windows(3) {
        if let [Tok::LBrack | Tok::Comma, Tok::Kw(_), Tok::MapsTo | Tok::Colon] = [0, 1, 2].map(|it| &window[it].tok) {
            return Err(refusal(&window[1], "a keyword as the name of a field is not supported; rename the field"));
        }
    }
    Ok(())
}
