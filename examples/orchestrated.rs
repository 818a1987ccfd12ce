//! A replica whose arguments never change, even if it loses its directory: `orchestrated DIRECTORY ADDRESS FOUNDER...`
//!
//! On several machines, set `SECRET_FILE`, and run `orchestrated init DIRECTORY` once, for one founder.

use synod::runtime::replica::{Error, MemoryStateMachine, Options, Replicated};

#[derive(Default, serde::Serialize, serde::Deserialize)]
struct Total(u64);

impl MemoryStateMachine for Total {
    type Command = u64;
    type Output = u64;
    type Query = ();
    type Answer = u64;

    fn apply(&mut self, _index: u64, amount: u64) -> u64 {
        self.0 += amount;
        self.0
    }

    fn query(&self, (): ()) -> u64 {
        self.0
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), String> {
    match &Vec::from_iter(std::env::args())[..] {
        [_, command, directory] if command == "init" => synod::runtime::init(directory).map_err(|it| it.to_string()),
        [_, directory, address, founders @ ..] => {
            serve(directory, address, founders).await.map_err(|it| it.to_string())
        }
        _ => Err("usage: orchestrated DIRECTORY ADDRESS FOUNDER... | init DIRECTORY".into()),
    }
}

/// Returns only with an error, after which the orchestrator must restart the process.
async fn serve(directory: &str, address: &String, founders: &[String]) -> Result<(), Error> {
    let mut options = match founders.iter().position(|founder| founder == address) {
        Some(id) => Options::new(directory, id, founders),
        None => Options::new(directory, 0, [address]).join_through(founders),
    };
    if let Some(file) = std::env::var_os("SECRET_FILE") {
        options = options.secret_file(file);
    }
    let total = Replicated::open(Total::default(), options.replace_if_wiped()).await?;
    println!("replica {} has started", total.id());
    while let Err(Error::Unavailable(obstacle)) = total.ready().await {
        eprintln!("not ready: {obstacle}");
    }
    // A service answers its readiness probe with the result of `ready`.
    Err(total.stopped().await)
}
