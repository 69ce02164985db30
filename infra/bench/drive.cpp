// A load generator that is cheap enough to share two cores with the servers. It sends prepared requests to a port of 127.0.0.1.
//
// Usage: drive PORT CALLERS SECONDS FILE rest|grpc [MARK]
//
// FILE holds the requests, each after its length in four bytes. For rest, they are HTTP/1.1 requests, and each caller has a connection.
// For grpc, each is a path, a zero byte and a message, and eight callers share a connection. If SECONDS is 0, each request is sent once.
// With MARK, caller N sends request N once and keeps listening until SIGTERM, as a watcher does. The output is one line of JSON, in which
// "marks" counts that text.
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <nghttp2/nghttp2.h>
#include <sys/epoll.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstring>
#include <fstream>
#include <string>
#include <vector>

namespace {

constexpr int kCallersPerGrpcConnection = 8;
constexpr double kGraceSeconds = 15;
constexpr double kMaxSecondsOfOnePass = 600;

struct Call {
  const std::string *body = nullptr;
  double began = 0;
  size_t sent = 0;
  size_t matched = 0;  // The length of the prefix of the mark with which the response ends so far.
  bool succeeded = false;
};

struct Connection {
  int socket = -1;
  nghttp2_session *session = nullptr;  // Null for HTTP/1.1.
  std::string buffer;                  // The response so far, or for HTTP/2 the bytes that wait to be sent.
  Call call;
};

std::vector<std::string> requests;
std::vector<double> latencies;
std::string mark;
bool uses_grpc, is_one_pass;
size_t next_request;
long errors, marks, running;
double deadline;
volatile sig_atomic_t stopped;

double Now() { return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count(); }

Call Begin() {
  running++;
  return Call{&requests[next_request++ % requests.size()], Now()};
}

// Returns whether the caller sends another request.
bool Finish(const Call &call) {
  running--;
  if (call.succeeded) {
    latencies.push_back(Now() - call.began);
  } else {
    errors++;
  }
  return mark.empty() && Now() < deadline && !(is_one_pass && next_request >= requests.size());
}

void CountMarks(Call &call, std::string_view data) {
  for (char next : mark.empty() ? std::string_view() : data) {
    call.matched = next == mark[call.matched] ? call.matched + 1 : next == mark[0];
    if (call.matched == mark.size()) {
      marks++;
      call.matched = 0;
    }
  }
}

Call &CallOf(nghttp2_session *session, int32_t stream) { return *static_cast<Call *>(nghttp2_session_get_stream_user_data(session, stream)); }

ssize_t ReadBody(nghttp2_session *, int32_t, uint8_t *target, size_t capacity, uint32_t *flags, nghttp2_data_source *source, void *) {
  auto &call = *static_cast<Call *>(source->ptr);
  size_t size = call.body->copy(reinterpret_cast<char *>(target), capacity, call.sent);
  call.sent += size;
  if (call.sent == call.body->size() && mark.empty()) {
    *flags |= NGHTTP2_DATA_FLAG_EOF;
  }
  return size > 0 ? static_cast<ssize_t>(size) : ssize_t{NGHTTP2_ERR_DEFERRED};
}

void Submit(nghttp2_session *session) {
  auto header = [](const char *name, const char *value) { return nghttp2_nv{(uint8_t *)name, (uint8_t *)value, strlen(name), strlen(value), 0}; };
  Call *call = new Call(Begin());
  const char *path = call->body->c_str();
  call->sent = strlen(path) + 1;
  nghttp2_nv headers[] = {header(":method", "POST"), header(":scheme", "http"), header(":authority", "127.0.0.1"),
                          header(":path", path),     header("te", "trailers"),  header("content-type", "application/grpc")};
  nghttp2_data_provider body{{.ptr = call}, ReadBody};
  nghttp2_submit_request(session, nullptr, headers, std::size(headers), &body, body.source.ptr);
}

int OnHeader(nghttp2_session *session, const nghttp2_frame *frame, const uint8_t *name, size_t, const uint8_t *value, size_t, uint8_t, void *) {
  if (strcmp(reinterpret_cast<const char *>(name), "grpc-status") == 0) {
    CallOf(session, frame->hd.stream_id).succeeded = strcmp(reinterpret_cast<const char *>(value), "0") == 0;
  }
  return 0;
}

int OnData(nghttp2_session *session, uint8_t, int32_t stream, const uint8_t *data, size_t size, void *) {
  CountMarks(CallOf(session, stream), {reinterpret_cast<const char *>(data), size});
  return 0;
}

int OnClose(nghttp2_session *session, int32_t stream, uint32_t, void *) {
  Call *call = &CallOf(session, stream);
  if (Finish(*call)) {
    Submit(session);
  }
  delete call;
  return 0;
}

nghttp2_session *OpenSession() {
  nghttp2_session_callbacks *callbacks;
  nghttp2_session_callbacks_new(&callbacks);
  nghttp2_session_callbacks_set_on_header_callback(callbacks, OnHeader);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, OnData);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, OnClose);
  nghttp2_session *session;
  nghttp2_session_client_new(&session, callbacks, nullptr);
  nghttp2_session_callbacks_del(callbacks);

  // Flow control must not limit the servers.
  nghttp2_settings_entry window{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 1 << 24};
  nghttp2_submit_settings(session, 0, &window, 1);
  nghttp2_session_set_local_window_size(session, 0, 0, 1 << 28);
  return session;
}

// Writes as much as the socket takes, and returns the number of bytes.
size_t Write(int socket, std::string_view bytes) {
  size_t total = 0;
  for (ssize_t size; total < bytes.size() && (size = write(socket, bytes.data() + total, bytes.size() - total)) > 0;) {
    total += size;
  }
  return total;
}

void Send(Connection &connection) {
  if (connection.session == nullptr) {
    connection.call.sent += Write(connection.socket, std::string_view(*connection.call.body).substr(connection.call.sent));
    return;
  }
  const uint8_t *data;
  for (ssize_t size; (size = nghttp2_session_mem_send(connection.session, &data)) > 0;) {
    connection.buffer.append(reinterpret_cast<const char *>(data), size);
  }
  connection.buffer.erase(0, Write(connection.socket, connection.buffer));
}

bool IsComplete(const std::string &response) {
  constexpr std::string_view kLength = "Content-Length: ";
  size_t head = response.find("\r\n\r\n");
  if (head == std::string::npos) {
    return false;
  }
  size_t length = std::string_view(response).substr(0, head).find(kLength);
  return length != std::string::npos ? response.size() >= head + 4 + atol(&response[length + kLength.size()])
                                     : response.starts_with("HTTP/1.1 204") || response.ends_with("\r\n0\r\n\r\n");
}

void Receive(Connection &connection) {
  static char data[1 << 18];
  for (ssize_t size; (size = read(connection.socket, data, sizeof data)) > 0;) {
    if (connection.session != nullptr) {
      nghttp2_session_mem_recv(connection.session, reinterpret_cast<uint8_t *>(data), size);
    } else if (!mark.empty()) {
      CountMarks(connection.call, {data, static_cast<size_t>(size)});
    } else if (IsComplete(connection.buffer.append(data, size))) {
      connection.call.succeeded = connection.buffer.starts_with("HTTP/1.1 2");
      connection.buffer.clear();
      if (Finish(connection.call)) {
        connection.call = Begin();
      }
    }
  }
}

void Connect(Connection &connection, int port, int events) {
  int on = 1;
  sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  connection.socket = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(connection.socket, reinterpret_cast<sockaddr *>(&address), sizeof address) != 0) {
    perror("connect");
    exit(2);
  }
  setsockopt(connection.socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  fcntl(connection.socket, F_SETFL, O_NONBLOCK);
  epoll_event event{EPOLLIN | EPOLLOUT | EPOLLET, {&connection}};
  epoll_ctl(events, EPOLL_CTL_ADD, connection.socket, &event);
  connection.session = uses_grpc ? OpenSession() : nullptr;
}

}  // namespace

int main(int count, char **arguments) {
  if (count != 6 && count != 7) {
    fputs("Usage: drive PORT CALLERS SECONDS FILE rest|grpc [MARK]\n", stderr);
    return 2;
  }
  signal(SIGPIPE, SIG_IGN);
  signal(SIGTERM, [](int) { stopped = 1; });
  uses_grpc = strcmp(arguments[5], "grpc") == 0;
  is_one_pass = atof(arguments[3]) == 0;
  mark = count == 7 ? arguments[6] : "";
  std::ifstream file(arguments[4], std::ios::binary);
  for (uint32_t size; file.read(reinterpret_cast<char *>(&size), sizeof size);) {
    file.read(requests.emplace_back(size, 0).data(), size);
  }

  // Drivers that run together begin at different requests.
  next_request = mark.empty() && !is_one_pass ? Now() * 1e6 : 0;
  int callers = atoi(arguments[2]), events = epoll_create1(0), share = uses_grpc ? kCallersPerGrpcConnection : 1;
  std::vector<Connection> connections((callers + share - 1) / share);
  for (auto &connection : connections) {
    Connect(connection, atoi(arguments[1]), events);
  }

  double start = Now();
  deadline = start + (is_one_pass ? kMaxSecondsOfOnePass : atof(arguments[3]));
  for (int caller = 0; caller < callers; caller++) {
    if (auto &connection = connections[caller / share]; connection.session != nullptr) {
      Submit(connection.session);
    } else {
      connection.call = Begin();
    }
  }
  while (running > 0 && !stopped && Now() < deadline + kGraceSeconds) {
    epoll_event ready[256];
    for (int left = epoll_wait(events, ready, std::size(ready), 100); left-- > 0;) {
      auto &connection = *static_cast<Connection *>(ready[left].data.ptr);
      Receive(connection);
      Send(connection);
    }
  }

  std::sort(latencies.begin(), latencies.end());
  auto milliseconds = [](double quantile) { return latencies.empty() ? 0 : 1000 * latencies[latencies.size() * quantile]; };
  printf("{\"done\":%zu,\"seconds\":%f,\"p50\":%f,\"p99\":%f,\"errors\":%ld,\"marks\":%ld}\n", latencies.size(), Now() - start, milliseconds(0.5),
         milliseconds(0.99), errors + (mark.empty() ? running : 0), marks);
}
