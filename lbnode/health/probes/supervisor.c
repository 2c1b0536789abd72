// SPDX-License-Identifier: BSD-2-Clause
/* The supervisor: a process that lbnode forks to run one health check command. It writes the
 * command's output and exit status to shared memory. lbnode cancels the check by shutting down its
 * end of a socket pair, and the supervisor then kills the command with all its descendants. To find
 * them all, it is a subreaper (prctl(2)): each orphaned descendant becomes its child. */
#include "lbnode/health/probes/supervisor.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/config/config.h"

#define PROCESS_NAME  "lbnode-command"
#define PIPE_SIZE     65536
#define PROC_TEXT_MAX 4096

/* Indexes of the descriptors that the supervisor polls. Its children do not inherit these
 * descriptors. */
enum { FD_PARENT, FD_OUTPUT, FD_SIGCHLD, FD_COUNT };

static char *read_proc_file(const char *path, char text[PROC_TEXT_MAX])
{
	HF_AUTO_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC);
	const ssize_t length = fd < 0 ? 0 : read(fd, text, PROC_TEXT_MAX - 1);

	text[length < 0 ? 0 : length] = '\0';
	return text;
}

/* Kills a process, and returns whether that succeeded. Switches to the process's user if needed,
 * because lbnode has CAP_SETUID but not CAP_KILL. */
static bool kill_as_its_user(pid_t pid)
{
	static const char key[] = "\nUid:";
	const uid_t own_uid = geteuid();
	char status[PROC_TEXT_MAX];
	const char *line;
	bool is_killed;

	if (kill(pid, SIGKILL) == 0)
		return true;
	line = strstr(read_proc_file(HF_FORMAT("/proc/%d/status", pid), status), key);
	if (!line || seteuid(strtoul(line + strlen(key), NULL, 10)) < 0)
		return false;
	is_killed = kill(pid, SIGKILL) == 0;
	return seteuid(own_uid) == 0 && is_killed;
}

static bool is_own_child(pid_t pid)
{
	siginfo_t info;

	return waitid(P_PID, pid, &info, WEXITED | WNOHANG | WNOWAIT) == 0;
}

/* Kills the direct children, and returns whether it has killed any. Their own children then become
 * children of this process. */
static bool kill_children(void)
{
	char text[PROC_TEXT_MAX], *next = read_proc_file("/proc/thread-self/children", text);
	bool has_killed = false;

	/* The buffer may have truncated the last PID, so each PID is verified first. */
	for (pid_t pid; (pid = (pid_t)strtol(next, &next, 10)) > 0;)
		has_killed |= is_own_child(pid) && kill_as_its_user(pid);
	return has_killed;
}

/* Kills the command's process group. Then kills and reaps children, one generation after another,
 * until none is left. */
static void kill_descendants(pid_t command)
{
	kill(-command, SIGKILL); /* the only means if the kernel has no list of children in /proc */
	while (kill_children() && wait(NULL) > 0)
		while (waitpid(-1, NULL, WNOHANG) > 0)
			continue;
}

/* Spawns a program in a new session, with default signal handling. Returns 0 or an errno. */
static int spawn_program(pid_t *pid, char *const *arguments, char *const *environment)
{
	posix_spawnattr_t attributes;
	sigset_t all, none;

	sigfillset(&all);
	sigemptyset(&none);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setsigdefault(&attributes, &all);
	posix_spawnattr_setsigmask(&attributes, &none);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGDEF |
						      POSIX_SPAWN_SETSIGMASK);
	return posix_spawn(pid, arguments[0], NULL, &attributes, arguments, environment);
}

/* Spawns the command. Like execvp(3), runs a script without "#!" through the shell. */
static int spawn_command(pid_t *pid, char *const *arguments, char *const *environment)
{
	char *with_shell[HF_CONFIG_ARGUMENTS_MAX + 2] = { (char[]){ "/bin/sh" } };
	const int err = spawn_program(pid, arguments, environment);

	if (err != ENOEXEC)
		return err;
	for (int i = 0; arguments[i]; i++)
		with_shell[i + 1] = arguments[i];
	return spawn_program(pid, with_shell, environment);
}

static bool redirect_streams(int input, int output)
{
	return dup2(input, STDIN_FILENO) >= 0 && dup2(output, STDOUT_FILENO) >= 0 &&
	       dup2(output, STDERR_FILENO) >= 0;
}

/* Closes all descriptors inherited from lbnode, and opens the supervisor's own. Points standard
 * input at /dev/null, and standard output and error at a pipe, for the command to inherit. Returns
 * a descriptor for /dev/null, or -1 with errno set. */
static int open_descriptors(int parent, struct pollfd watched[FD_COUNT])
{
	int null, output[2];
	sigset_t child;

	/* Parks the socket to lbnode at descriptor 0, where it survives closefrom(). */
	if (dup2(parent, STDIN_FILENO) < 0)
		return -1;
	closefrom(STDERR_FILENO + 1);
	watched[FD_PARENT].fd = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0);
	sigemptyset(&child);
	sigaddset(&child, SIGCHLD);
	watched[FD_SIGCHLD].fd = signalfd(-1, &child, SFD_CLOEXEC);
	null = open("/dev/null", O_RDWR | O_CLOEXEC);
	if (watched[FD_PARENT].fd < 0 || watched[FD_SIGCHLD].fd < 0 || null < 0 ||
	    pipe2(output, O_CLOEXEC) < 0 || !redirect_streams(null, output[1]))
		return -1;
	fchmod(output[1], 0622); /* a command may open /dev/stderr as another user */
	close(output[1]);
	watched[FD_OUTPUT].fd = output[0];
	return null;
}

/* Reads the output that is available. Stops polling the pipe when no process can write to it any
 * more. */
static void collect_output(struct pollfd *pipe, struct hf_excerpt *output)
{
	char bytes[PIPE_SIZE];
	ssize_t length;

	if (poll(pipe, 1, 0) < 1)
		return;
	length = read(pipe->fd, bytes, sizeof(bytes));
	if (length > 0)
		hf_excerpt_add(output, bytes, length);
	if (length <= 0 || pipe->revents & POLLHUP)
		pipe->fd = -1;
}

/* Reaps the children that have exited. That includes orphans, because the command may be waiting
 * for them to disappear. */
static void reap_children(pid_t command, struct hf_command_result *result)
{
	pid_t pid;

	while (!result->has_ended && (pid = waitpid(-1, &result->status, WNOHANG)) > 0)
		result->has_ended = pid == command;
}

/* Collects output until the command has exited, or lbnode cancels it. */
static void await_command(pid_t command, struct pollfd watched[FD_COUNT],
			  struct hf_command_result *result)
{
	struct signalfd_siginfo signal;

	while (!result->has_ended && poll(watched, FD_COUNT, -1) > 0 &&
	       !watched[FD_PARENT].revents) {
		if (watched[FD_SIGCHLD].revents &&
		    read(watched[FD_SIGCHLD].fd, &signal, sizeof(signal)) > 0)
			reap_children(command, result);
		collect_output(&watched[FD_OUTPUT], &result->output);
	}
}

/* The supervisor's main function. `parent` is its socket to lbnode. */
static void supervise(int parent, char *const *arguments, char *const *environment,
		      struct hf_command_result *result)
{
	struct pollfd watched[FD_COUNT] = { { .events = POLLIN },
					    { .events = POLLIN },
					    { .events = POLLIN } };
	const int null = open_descriptors(parent, watched);
	pid_t child;

	if (null < 0 || chdir("/") < 0) {
		result->error = errno;
		return;
	}
	prctl(PR_SET_NAME, PROCESS_NAME);
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	/* lbnode's setting that disables huge pages is inherited. Undo it, since the command may
	 * start a server. */
	prctl(PR_SET_THP_DISABLE, 0, 0, 0, 0);
	signal(SIGCHLD, SIG_DFL);
	result->error = spawn_command(&child, arguments, environment);
	if (result->error)
		return;
	/* Closes the supervisor's own write ends of the pipe, and makes the read end its standard
	 * input, for cat(1) below. */
	redirect_streams(watched[FD_OUTPUT].fd, null);
	await_command(child, watched, result);
	if (!result->has_ended)
		kill_descendants(child);
	/* Processes that the command has left running still have the pipe open. Start cat(1) to
	 * drain it, so that they don't die of SIGPIPE. */
	else if (watched[FD_OUTPUT].fd >= 0)
		spawn_program(&child, (char *[]){ (char[]){ "/bin/cat" }, NULL }, environment);
}

/* Forks with all signals blocked in the child, which must not run lbnode's signal handlers. */
static pid_t fork_without_signals(void)
{
	sigset_t all, old_mask;
	pid_t pid;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old_mask);
	pid = fork();
	if (pid)
		pthread_sigmask(SIG_SETMASK, &old_mask, NULL);
	return pid;
}

/* Forks a supervisor that runs the command. Returns false if this node lacks memory, descriptors or
 * processes. */
bool hf_supervisor_start(struct hf_supervisor *s, char *const *arguments, char *const *environment)
{
	int pair[2];

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
		return false;
	s->socket = pair[0];
	s->result = mmap(NULL, sizeof(*s->result), PROT_READ | PROT_WRITE,
			 MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	s->pid = s->result == MAP_FAILED ? -1 : fork_without_signals();
	if (!s->pid) {
		supervise(pair[1], arguments, environment, s->result);
		_exit(EXIT_SUCCESS);
	}
	close(pair[1]);
	if (s->pid < 0)
		hf_supervisor_reap(s);
	return s->pid > 0;
}

void hf_supervisor_cancel(const struct hf_supervisor *s)
{
	shutdown(s->socket, SHUT_WR);
}

void hf_supervisor_reap(const struct hf_supervisor *s)
{
	if (s->pid > 0)
		TEMP_FAILURE_RETRY(waitpid(s->pid, NULL, 0));
	if (s->result != MAP_FAILED)
		munmap(s->result, sizeof(*s->result));
	close(s->socket);
}
