/*  stage.h - what the scenes of sharing.c, started_calls.c and storm.c need: checks, threads, forks,
 *  and orders to test_sharing.py, which runs the nodes.
 *
 *      PROGRAM SCENE ENDPOINTS
 *
 *  A scene ends with 0, or says what it expected and ends with 1. One that hangs is killed.
 */
#ifndef CARTWHEEL_TESTS_STAGE_H
#define CARTWHEEL_TESTS_STAGE_H

#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/cartwheel.h"

constexpr uint64_t STAGE_TIMEOUT_MS = 60'000;
constexpr uint64_t STAGE_HANG_S = 120;

#define EXPECT(condition, ...)                                           \
    do {                                                                 \
        if (!(condition)) {                                              \
            dprintf (STDERR_FILENO, "%s:%d: ", __FILE__, __LINE__);      \
            dprintf (STDERR_FILENO, __VA_ARGS__);                        \
            dprintf (STDERR_FILENO, ": %s does not hold\n", #condition); \
            _exit (1);                                                   \
        }                                                                \
    } while (0)

#define EXPECT_STATUS(client, call, wanted)                                      \
    do {                                                                         \
        cw_status_t got = (call);                                                \
        EXPECT (got == (wanted), "%s gave %s (%s)", #call, cw_status_name (got), \
                cw_error (client));                                              \
    } while (0)

typedef struct {
    const char *name;
    void (*play) (cw_client_t **client_p, const char *endpoints);
} stage_scene_t;

/*  Returns when test_sharing.py has carried out the order. */
static inline void stage_order (const char *order)
{
    char done;
    dprintf (STDOUT_FILENO, "%s\n", order);
    EXPECT (read (STDIN_FILENO, &done, 1) == 1, "the order `%s` is carried out", order);
}

static inline pthread_t stage_spawn (void *(*work) (void *), void *argument)
{
    pthread_t thread;
    EXPECT (pthread_create (&thread, nullptr, work, argument) == 0, "a thread starts");
    return thread;
}

/*  Runs the function in a child process, and waits for it. */
static inline void stage_fork (void (*work) (cw_client_t *client), cw_client_t *client)
{
    int status;
    pid_t child = fork ();
    if (child == 0) {
        alarm (STAGE_HANG_S / 2);
        work (client);
        _exit (0);
    }
    EXPECT (child > 0 && waitpid (child, &status, 0) == child, "a child starts");
    EXPECT (status == 0, "the child succeeds, but has the wait status %d", status);
}

static inline cw_bytes_t stage_text (const char *text)
{
    return (cw_bytes_t) {text, strlen (text)};
}

static inline bool stage_has_value (const cw_result_t *result, const char *text)
{
    return result->count == 1 && result->values->size == strlen (text) &&
           memcmp (result->values->data, text, strlen (text)) == 0;
}

/*  Stores a key with its name as the value, and reads it. */
static inline void stage_use (cw_client_t *client, const char *key)
{
    cw_result_t result = {};
    EXPECT_STATUS (client, cw_set (client, key, strlen (key), key, strlen (key)), CW_OK);
    EXPECT_STATUS (client, cw_get (client, key, strlen (key), nullptr, &result), CW_OK);
    EXPECT (stage_has_value (&result, key), "%s has its value", key);
    cw_result_clear (&result);
}

static inline bool stage_is_readable (int fd, int wait_ms)
{
    return poll (&(struct pollfd) {.fd = fd, .events = POLLIN}, 1, wait_ms) == 1;
}

/*  The list ends with an empty scene. */
static inline int stage_main (const stage_scene_t *scene, int argc, char **argv)
{
    while (argc == 3 && scene->name && strcmp (scene->name, argv[1]) != 0)
        scene++;
    EXPECT (argc == 3 && scene->name, "the arguments are a scene and the endpoints");
    alarm (STAGE_HANG_S);
    cw_client_t *client = cw_new (argv[2], STAGE_TIMEOUT_MS);
    EXPECT (client, "%s are endpoints", argv[2]);
    scene->play (&client, argv[2]);
    cw_destroy (&client);
    return 0;
}

#endif
