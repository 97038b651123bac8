# Sourced by the scripts that install programs from conda-forge.

# The directory in the user's cache under which they install.
conda_cache=${XDG_CACHE_HOME:-~/.cache}/trivet

# PREFIX ARGUMENT...: replaces the environment in PREFIX with the packages that the arguments name.
conda_create() {
  local prefix=$1
  shift
  if ! command -v micromamba >/dev/null; then
    echo "micromamba was not found. It is needed to install from conda-forge into $prefix."
    exit 1
  fi
  echo "installing from conda-forge into $prefix"
  rm -rf "$prefix"
  micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$@"
}
