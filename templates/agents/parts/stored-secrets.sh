# This part puts the secrets into a command. The command has a placeholder for each, such as KP2PCM_SECRET_0a1b2c3d.
# That is the name of a file that only root can read, and that migrate.sh has filled from this node's keepalived.conf.

secrets_folder=/var/lib/kp2pcm/secrets

# Replaces the placeholders in `word`. Fails if a file is missing, and then sets `refusal`.
insert_secrets_into_word() {
  unread=$word word=
  while [ "${unread#*KP2PCM_SECRET_}" != "$unread" ]; do
    word=$word${unread%%KP2PCM_SECRET_*} unread=${unread#*KP2PCM_SECRET_}
    secret_file=$secrets_folder/KP2PCM_SECRET_${unread%"${unread#????????}"} unread=${unread#????????}
    if [ ! -s "$secret_file" ] || ! secret=$(cat <"$secret_file" && echo .); then
      refusal="the command is not run, because its password is missing. Run migrate.sh again to restore $secret_file"
      return 1
    fi
    # The file ends with a line feed. The full stop has kept any further ones.
    secret=${secret%.}
    word=$word${secret%"
"}
  done
  word=$word$unread
}

is_secret_missing() { # COMMAND-LINE
  word=$1
  ! insert_secrets_into_word
}
