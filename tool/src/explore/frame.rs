//! The layout shared by all pages.

use maud::{DOCTYPE, Markup, html};

/// A page with this title and content.
pub fn page(title: &str, content: &Markup) -> Markup {
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (title) }
                link rel="stylesheet" href="/page.css";
                link rel="icon" href="data:,";
                script src="/page.js" defer {}
            }
            body { (content) }
        }
    }
}

/// The page of a request that is refused, with the reason.
pub fn refusal(why: &str) -> Markup {
    page(
        "Not found – Synod Explorer",
        &html! {
            header { nav { a href="/algorithms" { "All algorithms" } } }
            main { h1 { "Page not found" } p { (why) } }
        },
    )
}
