//! Inserts the alternatives at each mutation site of a file, and maps compiler errors back to the mutants that caused
//! them.

use crate::find::Shape;
use std::cmp::Reverse;
use std::iter::Peekable;
use std::ops::Range;

/// Starts the first line of a spliced file, because the inserted code must not fail a build that denies warnings.
const HEADER: &str = "#![allow(warnings, unused)] ";

/// Code that replaces a range of a file when its mutant is active.
#[derive(Clone, Debug)]
pub struct Alternative {
    /// The mutant's number.
    pub number: u32,
    pub range: Range<usize>,
    pub shape: Shape,
    pub with: String,
    /// Whether it can be evaluated alongside the code that it replaces.
    pub is_question: bool,
}

/// A file with its alternatives inserted.
pub struct Spliced {
    pub text: String,
    regions: Vec<Region>,
}

/// The byte range of the spliced text that was written for some mutants.
struct Region {
    range: Range<usize>,
    numbers: Vec<u32>,
    /// Whether it is the replacement code alone, rather than the whole mutation site.
    is_error: bool,
}

/// Inserts `alternatives` into `source`. Text copied from the source is passed through `translate`.
pub fn splice(source: &str, mut alternatives: Vec<Alternative>, translate: &dyn Fn(&str) -> String) -> Spliced {
    alternatives.sort_by_key(|a| (a.range.start, Reverse(a.range.end), a.shape, a.number));
    let places: Vec<&[Alternative]> =
        alternatives.chunk_by(|one, next| one.range == next.range && one.shape == next.shape).collect();
    let mut writer = Writer { source, translate, spliced: Spliced { text: HEADER.to_string(), regions: Vec::new() } };
    writer.write(0..source.len(), &mut places.into_iter().peekable());
    writer.spliced
}

struct Writer<'a> {
    source: &'a str,
    translate: &'a dyn Fn(&str) -> String,
    spliced: Spliced,
}

impl<'a> Writer<'a> {
    /// Writes a range of the source, with the alternatives of the mutation sites in it.
    fn write(&mut self, range: Range<usize>, places: &mut Peekable<impl Iterator<Item = &'a [Alternative]>>) {
        let mut at = range.start;
        while let Some(place) = places.next_if(|place| place[0].range.end <= range.end) {
            let Alternative { range: inner, shape, .. } = &place[0];
            self.take(at..inner.start);
            let start = self.spliced.text.len();
            match shape {
                Shape::Statement => {
                    self.alternative(&place[0], "if erring::comes_to(", ") {}");
                    self.put(" else { ");
                    self.write(inner.clone(), places);
                    self.put("; }");
                }
                Shape::Chain => {
                    self.write(inner.clone(), places);
                    self.alternative(&place[0], " && !erring::comes_to(", ")");
                }
                Shape::Expression | Shape::Shorthand => {
                    if *shape == Shape::Shorthand {
                        self.take(inner.clone());
                        self.put(": ");
                    }
                    self.put("(");
                    for alternative in place {
                        let asks = if alternative.is_question { "makes" } else { "comes_to" };
                        let with = (self.translate)(&alternative.with);
                        self.alternative(alternative, &format!("if erring::{asks}("), &format!(") {{ {with} }}"));
                        self.put(" else ");
                    }
                    self.put("{ ");
                    let questions: Vec<_> = place.iter().filter(|alternative| alternative.is_question).collect();
                    if questions.is_empty() {
                        self.write(inner.clone(), places);
                    } else {
                        self.put("let erring_answer = { ");
                        self.write(inner.clone(), places);
                        self.put(" }; ");
                        for question in questions {
                            let with = (self.translate)(&question.with);
                            self.alternative(question, "erring::compare(", &format!(", erring_answer, || {with}); "));
                        }
                        self.put("erring_answer");
                    }
                    self.put(" })");
                }
            }
            let numbers = place.iter().map(|alternative| alternative.number).collect();
            self.region(start, numbers, false);
            at = inner.end;
        }
        self.take(at..range.end);
    }

    fn take(&mut self, range: Range<usize>) {
        self.put(&(self.translate)(&self.source[range]));
    }

    fn put(&mut self, text: &str) {
        self.spliced.text.push_str(text);
    }

    /// Writes a mutant's code: `before`, its number, and `then`.
    fn alternative(&mut self, Alternative { number, .. }: &Alternative, before: &str, then: &str) {
        let start = self.spliced.text.len();
        self.put(&format!("{before}{number}{then}"));
        self.region(start, vec![*number], true);
    }

    fn region(&mut self, start: usize, numbers: Vec<u32>, is_error: bool) {
        self.spliced.regions.push(Region { range: start..self.spliced.text.len(), numbers, is_error });
    }
}

impl Spliced {
    /// Returns the mutants whose replacement code is at `range`, the span of a compiler error.
    pub fn error_at(&self, range: &Range<usize>) -> Option<&[u32]> {
        self.innermost(range, true)
    }

    /// Returns the mutants whose mutation site is at `range`.
    pub fn place_at(&self, range: &Range<usize>) -> Option<&[u32]> {
        self.innermost(range, false)
    }

    /// Returns the mutants whose replacement code is inside `range`, in source order.
    pub fn within(&self, range: &Range<usize>) -> Vec<u32> {
        let is_inside = |region: &&Region| range.start <= region.range.start && region.range.end <= range.end;
        let regions = self.regions.iter().filter(|region| region.is_error).filter(is_inside);
        regions.flat_map(|region| region.numbers.iter().copied()).collect()
    }

    fn innermost(&self, range: &Range<usize>, is_error: bool) -> Option<&[u32]> {
        let around = |region: &&Region| region.range.start <= range.start && range.end <= region.range.end;
        let regions = self.regions.iter().filter(|region| region.is_error == is_error).filter(around);
        regions.min_by_key(|region| region.range.len()).map(|region| region.numbers.as_slice())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn alternative(number: u32, source: &str, piece: &str, shape: Shape, with: &str) -> Alternative {
        let start = source.find(piece).expect("it is there");
        let is_question = with.contains("<=") || with == "true";
        Alternative { number, range: start..start + piece.len(), shape, with: with.to_string(), is_question }
    }

    #[test]
    fn alternatives_wrap_the_code_that_they_replace() {
        let source = "fn f() { g(a < b); if let Some(x) = y {} }";
        let spliced = splice(
            source,
            vec![
                alternative(1, source, "a < b", Shape::Expression, "a <= b"),
                alternative(2, source, "g(a < b)", Shape::Statement, ""),
                alternative(3, source, "a < b", Shape::Expression, "true"),
                alternative(4, source, "g(a < b)", Shape::Expression, "g(b)"),
                alternative(5, source, "let Some(x) = y", Shape::Chain, ""),
            ],
            &|text| text.replace("fn f", "pub fn f"),
        );
        let asked = "erring::compare(1, erring_answer, || a <= b); erring::compare(3, erring_answer, || true); ";
        let comparison = format!(
            "(if erring::makes(1) {{ a <= b }} else if erring::makes(3) {{ true }} \
             else {{ let erring_answer = {{ a < b }}; {asked}erring_answer }})"
        );
        let call = format!("(if erring::comes_to(4) {{ g(b) }} else {{ g({comparison}) }})");
        let statement = format!("if erring::comes_to(2) {{}} else {{ {call}; }};");
        let chain = "if let Some(x) = y && !erring::comes_to(5) {}";
        assert_eq!(spliced.text, format!("{HEADER}pub fn f() {{ {statement} {chain} }}"));

        let at = |piece: &str| {
            let start = spliced.text.find(piece).expect("it is there");
            start..start + piece.len()
        };
        assert_eq!(spliced.error_at(&at("a <= b")), Some(&[1][..]));
        assert_eq!(spliced.error_at(&at("a < b")), None);
        assert_eq!(spliced.place_at(&at("a < b")), Some(&[1, 3][..]));
        assert_eq!(spliced.place_at(&at("fn f")), None);
    }
}
