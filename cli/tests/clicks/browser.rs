//! Controls Chromium by the WebDriver protocol, which is plain HTTP. `SYNOD_WEBDRIVER=geckodriver` selects Firefox.

use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};
use tempfile::TempDir;

/// The time for which the browser waits for an element to appear, in milliseconds.
const TIMEOUT: u64 = 60_000;

/// The JSON key of an element reference in responses.
const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";

/// A headless browser, which exits on drop.
pub struct Browser {
    driver: Child,
    port: String,
    session: String,
    is_firefox: bool,
    /// The browser's profile and sockets, which would otherwise be left behind.
    _files: TempDir,
}

impl Browser {
    pub fn start() -> Self {
        let files = tempfile::tempdir().expect("a directory");
        // chromedriver sometimes exits with "Address already in use", although it picks the port itself.
        let (driver, port) = (0..5).find_map(|_| start_driver(&files)).expect("chromedriver starts in five attempts");
        let mut browser = Browser { driver, port, session: String::new(), is_firefox: false, _files: files };
        // There is no sandbox for root, and the pages are our own.
        let arguments = ["--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--window-size=1280,900"];
        let options = json!({
            "goog:chromeOptions": { "args": arguments },
            "moz:firefoxOptions": { "args": ["-headless"] },
            "timeouts": { "implicit": TIMEOUT, "script": 10 * TIMEOUT },
        });
        let session = browser.ask("POST", "", &json!({ "capabilities": { "alwaysMatch": options } }));
        browser.session = format!("/{}", session["sessionId"].as_str().expect("a session"));
        browser.is_firefox = session["capabilities"]["browserName"] == "firefox";
        browser
    }

    /// Opens a URL, and waits until the page has loaded.
    pub fn open(&self, address: &str) {
        self.ask("POST", "/url", &json!({ "url": address }));
    }

    /// Clicks on the first element that an XPath selects.
    pub fn click(&self, path: &str) {
        self.ask("POST", &format!("/element/{}/click", self.find(path)), &json!({}));
    }

    /// Presses a key.
    pub fn press(&self, key: char) {
        self.write("//body", &key.to_string());
    }

    /// Types into the first element that an XPath selects.
    pub fn write(&self, path: &str, text: &str) {
        // Only Chromium takes a newline for the Enter key.
        let text = text.replace('\n', "\u{e007}");
        self.ask("POST", &format!("/element/{}/value", self.find(path)), &json!({ "text": text }));
    }

    /// The visible text of the first element that an XPath selects.
    pub fn text(&self, path: &str) -> String {
        let text = self.ask("GET", &format!("/element/{}/text", self.find(path)), &Value::Null);
        text.as_str().expect("text").to_string()
    }

    /// The value of a JavaScript expression.
    pub fn evaluate(&self, expression: &str) -> Value {
        self.ask("POST", "/execute/sync", &json!({ "script": format!("return {expression}"), "args": [] }))
    }

    /// Emulates a screen of this width. Firefox has no emulation, and resizes its window.
    pub fn set_width(&self, width: u32) {
        if self.is_firefox {
            self.ask("POST", "/window/rect", &json!({ "width": width, "height": 900 }));
            return;
        }
        let params = json!({ "width": width, "height": 800, "deviceScaleFactor": 1, "mobile": width < 500 });
        let command = json!({ "cmd": "Emulation.setDeviceMetricsOverride", "params": params });
        self.ask("POST", "/goog/cdp/execute", &command);
    }

    /// Emulates the dark color scheme. Chromium only.
    pub fn set_dark(&self) {
        self.emulate("prefers-color-scheme", "dark");
    }

    /// Turns the animations off. Chromium only.
    pub fn reduce_motion(&self) {
        self.emulate("prefers-reduced-motion", "reduce");
    }

    fn emulate(&self, feature: &str, value: &str) {
        let params = json!({ "features": [{ "name": feature, "value": value }] });
        self.ask("POST", "/goog/cdp/execute", &json!({ "cmd": "Emulation.setEmulatedMedia", "params": params }));
    }

    /// Waits until the element with this ID contains a text.
    pub fn expect(&self, id: &str, text: &str) {
        self.find(&format!("//*[@id='{id}'][contains(., '{text}')]"));
    }

    /// Clicks on the first button with a text inside the element with this ID.
    pub fn choose(&self, id: &str, text: &str) {
        self.evaluate("document.getAnimations().forEach((animation) => animation.finish())");
        self.click(&format!("//*[@id='{id}']//button[contains(., '{text}')]"));
    }

    pub fn find(&self, path: &str) -> String {
        let found = self.ask("POST", "/element", &json!({ "using": "xpath", "value": path }));
        found[ELEMENT].as_str().expect("an element").to_string()
    }

    /// Sends a command, and returns the `value` of the response.
    fn ask(&self, method: &str, command: &str, body: &Value) -> Value {
        let answer = self.answer(method, command, body);
        assert!(answer["value"]["error"].is_null(), "{method} {command} {body}: {}", answer["value"]);
        answer["value"].clone()
    }

    fn answer(&self, method: &str, command: &str, body: &Value) -> Value {
        let mut stream = TcpStream::connect(format!("127.0.0.1:{}", self.port)).expect("the driver listens");
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let head = format!("{method} /session{}{command} HTTP/1.1\r\nHost: 127.0.0.1:{}\r\n", self.session, self.port);
        write!(stream, "{head}Connection: close\r\nContent-Length: {}\r\n\r\n{body}", body.len()).expect("it listens");
        // The driver keeps the connection open, so the body is read by its length.
        let mut answer = BufReader::new(stream);
        let mut length = 0;
        for line in answer.by_ref().lines().map(|line| line.expect("a header")).take_while(|line| !line.is_empty()) {
            if let Some(value) = line.to_ascii_lowercase().strip_prefix("content-length:") {
                length = value.trim().parse().expect("a length");
            }
        }
        let mut json = vec![0; length];
        answer.read_exact(&mut json).expect("an answer");
        serde_json::from_slice(&json).unwrap_or_else(|_| panic!("{method} {command}: {}", json.escape_ascii()))
    }
}

/// Starts `chromedriver` and returns it with its port, or `None` if it exits instead of listening.
fn start_driver(files: &TempDir) -> Option<(Child, String)> {
    let mut driver = Command::new(std::env::var("SYNOD_WEBDRIVER").unwrap_or("chromedriver".to_string()))
        .arg("--port=0")
        .env("TMPDIR", files.path())
        .stdout(Stdio::piped())
        .spawn()
        .expect("chromedriver must be installed: on Debian, the package chromium-driver");
    let mut lines = BufReader::new(driver.stdout.take().expect("a pipe")).lines();
    while let Some(Ok(line)) = lines.next() {
        if let Some((_, port)) =
            line.split_once("started successfully on port ").or(line.split_once("Listening on 127.0.0.1:"))
        {
            // geckodriver ends if it cannot write its log.
            std::thread::spawn(|| lines.count());
            return Some((driver, port.trim_end_matches('.').to_string()));
        }
    }
    driver.wait().expect("it was started");
    None
}

impl Drop for Browser {
    fn drop(&mut self) {
        // The browser ends with the session.
        if !self.session.is_empty() {
            self.answer("DELETE", "", &Value::Null);
        }
        let _ = self.driver.kill();
        let _ = self.driver.wait();
    }
}
