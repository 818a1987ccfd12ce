//! The layout and the assets that all pages share.

use maud::{DOCTYPE, Markup, PreEscaped, html};

pub static STYLE: &str = include_str!("assets/page.css");

/// The files form one script, because a page from `file://` cannot load modules.
pub static SCRIPT: &str = concat!(
    include_str!("assets/common.js"),
    include_str!("assets/server.js"),
    include_str!("assets/index.js"),
    include_str!("assets/pictures.js"),
    include_str!("assets/network.js"),
    include_str!("assets/messages.js"),
    include_str!("assets/stage.js"),
    include_str!("assets/handler.js"),
    include_str!("assets/diagram.js"),
    include_str!("assets/panels.js"),
    include_str!("assets/console.js"),
    include_str!("assets/random.js"),
    include_str!("assets/playback.js"),
    include_str!("assets/check.js"),
    include_str!("assets/player.js"),
    include_str!("assets/main.js"),
);

/// Where a page is loaded from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    Server,
    /// A file, which contains its assets.
    File,
}

/// A page with this title and content.
pub fn page(origin: Origin, title: &str, content: &Markup) -> Markup {
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (title) }
                link rel="icon" href="data:,";
                @match origin {
                    Origin::Server => link rel="stylesheet" href="/page.css";,
                    Origin::File => style { (PreEscaped(STYLE)) },
                }
            }
            body {
                (content)
                @match origin {
                    Origin::Server => script src="/page.js" {},
                    Origin::File => script { (PreEscaped(SCRIPT)) },
                }
            }
        }
    }
}

/// The page of a request that is refused, with the reason.
pub fn refusal(why: &str) -> Markup {
    let content = html! {
        main.text { nav { a href="/algorithms" { "All algorithms" } } h1 { "Page not found" } p id="why" { (why) } }
    };
    page(Origin::Server, "Not found – Synod Explorer", &content)
}
