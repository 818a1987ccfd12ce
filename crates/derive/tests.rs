//! Tests the derive's error messages.

use super::implementation;
use syn::{DeriveInput, parse_quote};

#[track_caller]
fn refused(item: DeriveInput, message: &str) {
    let errors: Vec<_> = implementation(item).expect_err("it is refused").into_iter().collect();
    assert_eq!(errors.iter().map(ToString::to_string).collect::<Vec<_>>(), [message]);
}

#[test]
fn an_invalid_attribute_is_rejected() {
    let message = "invalid rename attribute: remove it, or use one of \
        #[rename(indexed)], #[rename(sorted)], #[rename(each_sorted)], #[rename(unchanged)]";
    refused(
        parse_quote! { struct State { #[rename(index)] counts: Vec<u64>, #[rename(sort)] voters: Vec<Id> } },
        message,
    );
    refused(parse_quote! { struct State(#[rename] Vec<u64>); }, message);
    refused(parse_quote! { struct State(#[rename = "indexed"] Vec<u64>); }, message);
    refused(parse_quote! { struct State(#[rename(indexed, sorted)] Vec<u64>); }, message);
}

#[test]
fn two_attributes_on_a_field_are_rejected() {
    let item = parse_quote! { struct State(#[rename(indexed)] #[rename(sorted)] Vec<u64>); };
    refused(item, "a field can have only one #[rename(…)] attribute");
}

#[test]
fn an_attribute_on_a_type_or_variant_is_rejected() {
    let message = "#[rename(…)] is only allowed on a field";
    refused(parse_quote! { #[rename(unchanged)] struct State(u64); }, message);
    refused(parse_quote! { enum Message { #[rename(unchanged)] Text(String) } }, message);
}

#[test]
fn a_union_is_rejected() {
    let item = parse_quote! { union Word { number: u64, bytes: [u8; 8] } };
    refused(item, "Rename cannot be derived for a union");
}
