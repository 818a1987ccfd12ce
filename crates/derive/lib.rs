//! `#[derive(Rename)]`, which `synod` re-exports together with its `Rename` trait.
//!
//! It generates the same code as `synod::rename!`: an enum's discriminant is visited first, then the fields in
//! declaration order. Shape digests depend on that order.

use proc_macro2::{Span, TokenStream};
use quote::{format_ident, quote};
use syn::spanned::Spanned;
use syn::{Attribute, Data, DeriveInput, Error, Field, Fields, Ident, Result, parse_macro_input, parse_quote};

#[cfg(test)]
mod tests;

/// The functions of `synod::rename` that an attribute can name.
const WAYS: [&str; 4] = ["indexed", "sorted", "each_sorted", "unchanged"];

/// The generated code refers to the crate as `synod`. If you import it under another name, use `synod::rename!`
/// instead.
#[proc_macro_derive(Rename, attributes(rename))]
pub fn rename(item: proc_macro::TokenStream) -> proc_macro::TokenStream {
    let item = parse_macro_input!(item as DeriveInput);
    implementation(item).unwrap_or_else(Error::into_compile_error).into()
}

fn implementation(mut item: DeriveInput) -> Result<TokenStream> {
    refuse_ways(&item.attrs)?;
    let (note, arms) = match &item.data {
        Data::Struct(data) => (None, vec![arm(quote!(Self), &data.fields)?]),
        Data::Enum(data) => {
            let arms = data.variants.iter().map(|variant| {
                refuse_ways(&variant.attrs)?;
                let name = &variant.ident;
                arm(quote!(Self::#name), &variant.fields)
            });
            (Some(quote!(renaming.note(&::core::mem::discriminant(self));)), arms.collect::<Result<_>>()?)
        }
        Data::Union(data) => {
            return Err(Error::new(data.union_token.span, "Rename cannot be derived for a union"));
        }
    };
    for parameter in item.generics.type_params_mut() {
        parameter.bounds.push(parse_quote!(::synod::rename::Rename));
        parameter.bounds.push(parse_quote!(::core::cmp::Ord));
    }
    let name = &item.ident;
    let (parameters, arguments, conditions) = item.generics.split_for_impl();
    // `*self`, since an enum without variants has no arms, and there is always a reference.
    Ok(quote! {
        #[automatically_derived]
        impl #parameters ::synod::rename::Rename for #name #arguments #conditions {
            fn rename(&self, renaming: &::synod::rename::Renaming) -> Self {
                #note
                match *self { #(#arms)* }
            }
        }
    })
}

/// Takes apart a struct or a variant, and puts it together again from its renamed fields.
fn arm(path: TokenStream, fields: &Fields) -> Result<TokenStream> {
    let members: Vec<_> = fields.members().collect();
    let part = |(place, field): (usize, &Field)| {
        // Where a field's type does not fit, the error points at that type.
        let at_type = Span::mixed_site().located_at(field.ty.span());
        format_ident!("part_{place}", span = at_type)
    };
    let parts: Vec<Ident> = fields.iter().enumerate().map(part).collect();
    let ways = fields.iter().map(way).collect::<Result<Vec<_>>>()?;
    Ok(quote! {
        #path { #(#members: ref #parts),* } => #path { #(#members: ::synod::rename::#ways(#parts, renaming)),* },
    })
}

/// The function that renames a field.
fn way(field: &Field) -> Result<Ident> {
    let mut attributes = field.attrs.iter().filter(|attribute| attribute.path().is_ident("rename"));
    let Some(attribute) = attributes.next() else {
        return Ok(format_ident!("part"));
    };
    if let Some(second) = attributes.next() {
        return Err(Error::new_spanned(second, "a field can have only one #[rename(…)] attribute"));
    }
    let way = attribute.parse_args().ok().filter(|way: &Ident| WAYS.iter().any(|known| way == known));
    way.ok_or_else(|| {
        let known = WAYS.map(|way| format!("#[rename({way})]")).join(", ");
        Error::new_spanned(&attribute.meta, format!("invalid rename attribute: remove it, or use one of {known}"))
    })
}

/// Rejects `#[rename]` on a type or a variant, which is renamed field by field.
fn refuse_ways(attributes: &[Attribute]) -> Result<()> {
    match attributes.iter().find(|attribute| attribute.path().is_ident("rename")) {
        Some(attribute) => Err(Error::new_spanned(attribute, "#[rename(…)] is only allowed on a field")),
        None => Ok(()),
    }
}
