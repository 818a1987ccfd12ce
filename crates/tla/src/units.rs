//! Finds the top-level units of a module in its tokens. The syntax tree has no positions, and `tla-syntax` ends a proof
//! only in the first column.

use crate::text::Text;
use std::collections::BTreeSet;
use std::ops::Range;
use tla_syntax::token::{Kw, Op, Tok, Token};

/// Removes theorems and their proofs, which are never evaluated, from the tokens and from the text.
pub fn without_proofs(text: &mut Text, tokens: &[Token]) -> Vec<Token> {
    let mut kept = Vec::with_capacity(tokens.len());
    let mut index = 0;
    while let Some(token) = tokens.get(index) {
        if matches!(token.tok, Tok::Kw(Kw::Theorem | Kw::Proof)) {
            // All keywords of proofs have the same token.
            index = end_of_proof(tokens, index, &|token| text.word(token));
            text.erase(token..&tokens[index]);
        } else {
            kept.push(token.clone());
            index += 1;
        }
    }
    kept
}

/// Returns the index of the first token after a theorem and its proof.
fn end_of_proof(tokens: &[Token], keyword: usize, word: &dyn Fn(&Token) -> String) -> usize {
    let statement = keyword + if label(&tokens[keyword..]).is_some() { 3 } else { 1 };
    // The level of the last step, of the outermost steps that still need a QED, and of the last such QED.
    let (mut level, mut open, mut closed) = (0, None, -1);
    // The number of enclosing `LET … IN` and `ASSUME … PROVE`.
    let mut depth = 0;
    for (index, token) in tokens.iter().enumerate().skip(statement) {
        if let Some(step) = step_level(&tokens[index..], level) {
            level = step;
            open = open.or((level > closed).then_some(level));
        }
        match token.tok {
            Tok::Separator | Tok::ModuleEnd | Tok::Eof | Tok::Kw(Kw::Theorem) => return index,
            _ if word(token) == "QED" && open == Some(level) => (open, closed) = (None, level),
            _ if word(token) == "QED" => level -= 1,
            _ if open.is_some() => {}
            Tok::Kw(Kw::Let) => depth += 1,
            Tok::Kw(Kw::Assume) if index == statement || depth > 0 => depth += 1,
            Tok::Kw(Kw::In) => depth -= 1,
            Tok::Kw(Kw::Proof) if word(token) == "PROVE" => depth -= 1,
            _ if depth > 0 => {}
            Tok::DefEq => return head(tokens, index).max(statement),
            Tok::Kw(Kw::Assume | Kw::Constant | Kw::Variable | Kw::Local | Kw::Instance | Kw::Recursive) => {
                return index;
            }
            _ => {}
        }
    }
    tokens.len() - 1
}

/// Returns the level of a step that starts with `<2>`, `<+>` or `<*>`.
fn step_level(tokens: &[Token], last: i64) -> Option<i64> {
    match tokens.first_chunk()?.each_ref().map(|token| &token.tok) {
        [Tok::Op(Op::Lt), Tok::Num(level), Tok::Op(Op::Gt)] => Some(*level),
        [Tok::Op(Op::Lt), Tok::Op(Op::Plus), Tok::Op(Op::Gt)] => Some(last.saturating_add(1)),
        [Tok::Op(Op::Lt), Tok::Op(Op::Times), Tok::Op(Op::Gt)] => Some(last),
        _ => None,
    }
}

/// Returns the name in `THEOREM Name ==` or `ASSUME Name ==`.
pub fn label(unit: &[Token]) -> Option<&str> {
    match unit.first_chunk()?.each_ref().map(|token| &token.tok) {
        [Tok::Kw(Kw::Theorem | Kw::Assume), Tok::Ident(name), Tok::DefEq] => Some(name),
        _ => None,
    }
}

/// Returns the index at which a definition starts, given that of its `==`.
fn head(tokens: &[Token], equals: usize) -> usize {
    let before = |distance| equals.checked_sub(distance).map_or(&Tok::Eof, |index| &tokens[index].tok);
    let length = match [3, 2, 1].map(before) {
        [.., Tok::RParen | Tok::RBrack] => {
            let mut depth = 0;
            let opening = (1..equals).find(|distance| {
                depth += i32::from(matches!(before(*distance), Tok::RParen | Tok::RBrack));
                depth -= i32::from(matches!(before(*distance), Tok::LParen | Tok::LBrack));
                depth == 0
            });
            opening.unwrap_or(0) + 1
        }
        [Tok::Ident(_), Tok::Op(operator), _] if !operator.is_postfix() => 3,
        [Tok::Op(Op::Minus), Tok::Dot, _] => 3,
        [.., Tok::Op(_)] => 2,
        _ => 1,
    };
    equals.saturating_sub(length)
}

/// Returns the tokens of each unit of a module without proofs. An inner module is one unit.
pub fn ranges(tokens: &[Token], module: Range<usize>) -> Vec<Range<usize>> {
    let (mut starts, mut depth) = (Vec::new(), 0);
    for index in module.clone() {
        let follows = |index: usize, token: Tok| index > 0 && tokens[index - 1].tok == token;
        let start = match tokens[index].tok {
            _ if depth != 1 => None,
            Tok::Kw(Kw::Assume | Kw::Constant | Kw::Variable | Kw::Recursive | Kw::Module) => Some(index),
            Tok::Kw(Kw::Instance) if !follows(index, Tok::DefEq) => Some(index),
            Tok::DefEq => Some(head(tokens, index)).filter(|head| !follows(*head, Tok::Kw(Kw::Assume))),
            _ => None,
        };
        starts.extend(start.map(|start| start - usize::from(follows(start, Tok::Kw(Kw::Local)))));
        depth += i32::from(matches!(tokens[index].tok, Tok::Kw(Kw::Module | Kw::Let)));
        depth -= i32::from(matches!(tokens[index].tok, Tok::ModuleEnd | Tok::Kw(Kw::In)));
    }
    starts.push(module.end);
    starts.windows(2).map(|pair| pair[0]..pair[1]).collect()
}

/// Returns the name or the operator symbol that a token is.
fn name(token: &Token) -> Option<&str> {
    match &token.tok {
        Tok::Ident(identifier) => Some(identifier),
        Tok::Op(operator) => Some(operator.symbol()),
        _ => None,
    }
}

/// Returns whether a token is this name or operator symbol.
pub fn spells(token: &Token, wanted: &str) -> bool {
    name(token) == Some(wanted)
}

/// Returns each `name` for which a unit contains `name[x \in S] ==`, whose body may use `name`.
pub fn functions(unit: &[Token]) -> BTreeSet<&str> {
    let ends_head = |index: &usize| unit[*index].tok == Tok::DefEq && unit[index - 1].tok == Tok::RBrack;
    let mut names = BTreeSet::new();
    names.extend((1..unit.len()).filter(ends_head).filter_map(|equals| name(&unit[head(unit, equals)])));
    names
}

/// Returns the names that a `LET` in a unit declares as `RECURSIVE`.
pub fn recursive_names(unit: &[Token]) -> BTreeSet<&str> {
    let mut names = BTreeSet::new();
    for rest in unit.split(|token| token.tok == Tok::Kw(Kw::Recursive)).skip(1) {
        let equals = rest.iter().position(|token| token.tok == Tok::DefEq);
        names.extend(rest[..equals.map_or(rest.len(), |equals| head(rest, equals))].iter().filter_map(name));
    }
    names
}
