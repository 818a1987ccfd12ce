//! Fixtures of binary files, dumped with `od -A x -t x1 -w64`.

/// Parses the output of `od`, in which `*` stands for repetitions of the previous line.
pub fn bytes(printed: &str) -> Vec<u8> {
    let mut bytes: Vec<u8> = Vec::new();
    for line in printed.lines().filter(|line| *line != "*") {
        let mut numbers = line.split(' ').map(|number| usize::from_str_radix(number, 16).unwrap());
        let offset = numbers.next().unwrap();
        while bytes.len() < offset {
            bytes.extend_from_within(bytes.len() - 64..);
        }
        bytes.extend(numbers.map(|byte| byte as u8));
    }
    bytes
}
