//! The client histories that `synod check-history` reads.

use crate::memory::within;
use crate::one_line;
use synod_history::{Format, History, Options};

/// Parses a history in the detected format and in each explicit one. An accepted history must be well formed, and a
/// rejected one must get a one-line error.
///
/// # Panics
///
/// Panics if either check fails, or if the memory budget is exceeded.
pub fn read(bytes: &[u8]) {
    for format in [None, Some(Format::Edn), Some(Format::Json), Some(Format::Text), Some(Format::Log)] {
        let options = format.into_iter().fold(Options::default(), Options::format);
        let options = options.failed_cas_is_mismatch(bytes.len().is_multiple_of(2));
        // With debug assertions, `read` itself checks that the history is well formed.
        match within((1 << 20) + 1000 * bytes.len(), || History::read(bytes, &options)) {
            Ok(history) => history.describe().for_each(|operation| one_line(&operation)),
            Err(error) => one_line(&error.to_string()),
        }
    }
}

/// A history in each format, and each kind of object.
pub fn seeds() -> Vec<Vec<u8>> {
    let edn = r#"[#a.Op{:process 0 :type :invoke :f :cas :value [1 [nil "\u00e4\n"]] :x #{1N 1.5 \a ##Inf} #_ 1} ; c
        {:process 0 :type :fail :f :cas} {:process :nemesis :type :info}
        {:process "c" :type :invoke :f :read :value [1 nil]}]"#;
    let json = r#"{"process": 0, "type": "invoke", "value": [["append", 1, 2], ["r", 1, null]]}
        {"process": 0, "type": "ok", "value": [["append", 1, 2], ["r", 1, [2]]], "error": {"a": true}}"#;
    let table = "0\t:invoke\t:enqueue\t1\n0\t:info\t:enqueue\t1\ttimeout\n1 :invoke :drain nil\n1 :ok :drain [1]\n";
    let log = "INFO jepsen.util: 0 :invoke :add 1\n at x\nINFO jepsen.util - 1 :invoke :acquire nil\n";
    let wide = "\u{feff}".encode_utf16().chain(table.encode_utf16()).flat_map(u16::to_le_bytes).collect();
    [edn, json, table, log].map(Vec::from).into_iter().chain([wide]).collect()
}
