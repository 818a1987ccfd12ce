//! Splits a mutant's file into its diffs. The `sources` test of the models reads them the same way.

/// Returns the diff of each source file that `text` changes.
pub fn patches(text: &str) -> impl Iterator<Item = &str> {
    text.match_indices("\n--- ").map(|(at, _)| {
        let rest = &text[at + 1..];
        let end = ["\n--- ", "\ndiff --git "].iter().filter_map(|next| rest.find(next)).min();
        end.map_or(rest, |end| &rest[..=end])
    })
}
