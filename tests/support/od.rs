//! Fixtures of binary files, dumped with `od -A x -t x1 -w64`, or more compactly with `od -A x -t x8 --endian=big`.

use std::fs;
use std::path::Path;

/// Parses the output of `od`, in which `*` stands for repetitions of the previous line.
pub fn bytes(printed: &str) -> Vec<u8> {
    let mut bytes: Vec<u8> = Vec::new();
    let mut previous_offset = 0;
    for line in printed.lines().filter(|line| *line != "*") {
        let mut words = line.split(' ');
        let offset = usize::from_str_radix(words.next().unwrap(), 16).unwrap();
        let previous_line = previous_offset..bytes.len();
        while bytes.len() < offset {
            bytes.extend_from_within(previous_line.clone());
        }
        // The last line has only the file's length, and the word before it may be padded.
        bytes.truncate(offset);
        for word in words {
            let number = u64::from_str_radix(word, 16).unwrap();
            bytes.extend(&number.to_be_bytes()[8 - word.len() / 2..]);
        }
        previous_offset = offset;
    }
    bytes
}

/// Copies the directory `from` to `to`. Each dump `NAME.od` becomes the file `NAME`.
pub fn restore(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let source = entry.unwrap().path();
        let target = to.join(source.file_name().unwrap());
        if source.is_dir() {
            restore(&source, &target);
        } else if source.extension().is_some_and(|extension| extension == "od") {
            fs::write(target.with_extension(""), bytes(&fs::read_to_string(source).unwrap())).unwrap();
        } else {
            fs::copy(source, target).unwrap();
        }
    }
}
