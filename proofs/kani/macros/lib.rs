//! The attributes `#[kani::proof]`, `#[kani::unwind(N)]` and `#[kani::enumerate]` of the crate that stands in for Kani,
//! which exports and documents them.
//!
//! They parse only the signature of a function without parameters, so they need no Rust parser.

use proc_macro::{Delimiter, Group, Ident, TokenStream, TokenTree};

/// Turns a function without parameters into a harness: a test that enumerates every run of its body.
///
/// Parameters, a return value, an argument to the attribute, and a missing `#[kani::unwind(N)]` are compile errors. The
/// last is a rule of this workspace, not of Kani: without a loop bound, Kani might not terminate.
#[proc_macro_attribute]
pub fn proof(arguments: TokenStream, item: TokenStream) -> TokenStream {
    if !arguments.is_empty() {
        return refuse("#[kani::proof] takes no arguments here");
    }
    let harness = match Harness::parse(item) {
        Ok(harness) => harness,
        Err(why) => return refuse(why),
    };
    match harness.before.iter().find_map(unwind_bound) {
        Some(bound) => harness.into_test(&format!("unwind {bound}")),
        None => refuse("a harness bounds its loops for Kani: put #[kani::unwind(N)] below #[kani::proof]"),
    }
}

/// Like [`macro@proof`], for a harness that Kani does not run.
#[proc_macro_attribute]
pub fn enumerate(arguments: TokenStream, item: TokenStream) -> TokenStream {
    if !arguments.is_empty() {
        return refuse("#[kani::enumerate] takes no arguments");
    }
    Harness::parse(item).map_or_else(refuse, |harness| harness.into_test("not for Kani"))
}

/// Sets how many times Kani may unwind each loop of the harness. The substitute runs loops to completion and needs no
/// bound, so it checks only the syntax.
#[proc_macro_attribute]
pub fn unwind(bound: TokenStream, item: TokenStream) -> TokenStream {
    match bound.to_string().parse::<u32>() {
        Ok(_) => item,
        Err(_) => refuse("#[kani::unwind(N)] takes the number of iterations"),
    }
}

/// A parsed function without parameters or return type.
struct Harness {
    /// Attributes and visibility.
    before: Vec<TokenTree>,
    name: Ident,
    body: Group,
}

impl Harness {
    fn parse(item: TokenStream) -> Result<Self, &'static str> {
        const SHAPE: &str = "a harness is a function without parameters and without a result";
        let mut tokens = item.into_iter();
        let mut before = Vec::new();
        loop {
            match tokens.next().ok_or(SHAPE)? {
                TokenTree::Ident(word) if word.to_string() == "fn" => break,
                other => before.push(other),
            }
        }
        match (tokens.next(), tokens.next(), tokens.next(), tokens.next()) {
            (Some(TokenTree::Ident(name)), Some(TokenTree::Group(parameters)), Some(TokenTree::Group(body)), None)
                if parameters.stream().is_empty() && body.delimiter() == Delimiter::Brace =>
            {
                Ok(Self { before, name, body })
            }
            _ => Err(SHAPE),
        }
    }

    /// Wraps the body in a call to the Kani substitute. The function is a test under `cfg(test)`; otherwise it is dead
    /// code that is still type-checked.
    fn into_test(self, remark: &str) -> TokenStream {
        let Self { before, name, body } = self;
        let before = TokenStream::from_iter(before);
        let call = tokens(&format!(
            "::kani::stand_in::prove(::core::concat!(::core::module_path!(), \"::{name} ({remark})\"), || {{}});"
        ));
        let mut function = tokens("#[cfg_attr(test, test)] #[cfg_attr(not(test), allow(dead_code))]");
        function.extend(before);
        function.extend(tokens("fn"));
        function.extend([TokenTree::Ident(name)]);
        function.extend(tokens("()"));
        function.extend([TokenTree::Group(Group::new(Delimiter::Brace, with_body(call, &body)))]);
        function
    }
}

/// Puts the body in the place of the one empty block in `call`.
fn with_body(call: TokenStream, body: &Group) -> TokenStream {
    call.into_iter()
        .map(|token| match token {
            TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => TokenTree::Group(body.clone()),
            TokenTree::Group(group) => TokenTree::Group(Group::new(group.delimiter(), with_body(group.stream(), body))),
            other => other,
        })
        .collect()
}

/// Returns `N` if the token is the bracketed part of `#[kani::unwind(N)]`.
fn unwind_bound(token: &TokenTree) -> Option<TokenStream> {
    let TokenTree::Group(attribute) = token else { return None };
    match &Vec::from_iter(attribute.stream())[..] {
        [.., TokenTree::Ident(word), TokenTree::Group(bound)] if word.to_string() == "unwind" => Some(bound.stream()),
        _ => None,
    }
}

/// Expands to a `compile_error!`.
fn refuse(why: &str) -> TokenStream {
    tokens(&format!("::core::compile_error!({why:?});"))
}

/// Parses source text that this crate has generated.
fn tokens(source: &str) -> TokenStream {
    source.parse().expect("the macro's own text is Rust")
}
