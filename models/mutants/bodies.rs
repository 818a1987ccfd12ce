//! Merges the versions of a source file into one, whose functions choose their bodies at run time.
//!
//! Functions are found by their indentation, which rustfmt makes regular. A parser would add its features to those of
//! every procedural macro in the workspace.

/// A source file, cut at the boundaries of function bodies.
pub struct Bodies {
    /// The text before each body, and after the last.
    around: Vec<String>,
    bodies: Vec<String>,
}

impl Bodies {
    /// Cuts `source`. The body of a `const fn`, or of a function that returns `impl Trait`, cannot be chosen at run
    /// time, and counts as text between bodies.
    pub fn of(source: &str) -> Self {
        let (mut around, mut bodies, mut text) = (Vec::new(), Vec::new(), String::new());
        let mut lines = source.lines().map(|line| format!("{line}\n"));
        while let Some(mut signature) = lines.next() {
            let code = signature.trim_start();
            if !is_function(code) {
                text += &signature;
                continue;
            }
            let end = format!("{}}}\n", &signature[..signature.len() - code.len()]);
            while !signature.trim_end().ends_with(['{', '}', ';'])
                && let Some(line) = lines.next()
            {
                signature += &line;
            }
            text += &signature;
            if !signature.ends_with("{\n") {
                continue;
            }
            let body: String = lines.by_ref().take_while(|line| *line != end).collect();
            if signature.contains("const fn ") || returns_impl(&signature) {
                text += &body;
            } else {
                around.push(std::mem::take(&mut text));
                bodies.push(body);
            }
            text += &end;
        }
        around.push(text);
        Bodies { around, bodies }
    }

    /// Returns `true` if the two files differ only inside function bodies.
    pub fn can_merge(&self, other: &Bodies) -> bool {
        self.around == other.around
    }

    /// Returns the source in which each function runs the body of the version whose number `selector` evaluates to, and
    /// otherwise its own.
    pub fn merge(&self, selector: &str, versions: &[(usize, Bodies)]) -> String {
        let mut source = String::new();
        for (place, body) in self.bodies.iter().enumerate() {
            let changed = versions.iter().filter(|(_, version)| version.bodies[place] != *body);
            let arms: String = changed
                .map(|(number, version)| format!("Some({number}) => {{\n{}}}\n", version.bodies[place]))
                .collect();
            source += &self.around[place];
            source += &match arms.is_empty() {
                true => body.clone(),
                false => format!("match {selector} {{\n{arms}_ => {{\n{body}}}\n}}\n"),
            };
        }
        source + &self.around[self.bodies.len()]
    }
}

fn is_function(code: &str) -> bool {
    let is_qualifier = |word: &&str| ["pub", "const", "async"].contains(word) || word.starts_with("pub(");
    code.split(' ').find(|word| !is_qualifier(word)) == Some("fn")
}

/// Also returns `true` for an `impl Trait` parameter after one such as `impl Fn() -> T`, which only costs a copy.
fn returns_impl(signature: &str) -> bool {
    signature.split_once("->").is_some_and(|(_, result)| result.contains("impl "))
}
