/** Our code and the checks agree at each checkpoint of steps 7c and 7d. */
import { testCheckpoints } from './checkpoints.ts'

testCheckpoints('7c', '7d')
